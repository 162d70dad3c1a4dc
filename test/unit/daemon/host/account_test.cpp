#include "daemon/host/account.hpp"

#include <string>

#include "catch.hpp"
#include "daemon/temporary_directory.hpp"

namespace account_test {

using namespace sempervivum;
using daemon::Account;
using daemon::nobody_account;

namespace {

Account account_among(const std::string &lines) {
  const test::TemporaryDirectory directory;
  return daemon::unprivileged_account(directory.write("passwd", "root:x:0:0:root:/root:/bin/sh\n" + lines));
}

}  // namespace

TEST_CASE("the unprivileged account is the user sempervivum of the password file") {
  CHECK(account_among("sempervivum2:x:7:7::/:/bin/false\nnot a user\nsempervivum:x:991:988::/:/bin/false\n") ==
        Account{991, 988});
}

TEST_CASE("the unprivileged account is nobody if the user or the password file is missing") {
  CHECK(account_among("") == nobody_account);
  CHECK(daemon::unprivileged_account("/nonexistent/passwd") == nobody_account);
}

TEST_CASE("the unprivileged account never has the user or group id of root") {
  CHECK(account_among("sempervivum:x:0:988::/:/bin/false\n") == nobody_account);
  CHECK(account_among("sempervivum:x:991:0::/:/bin/false\n") == nobody_account);
}

}  // namespace account_test
