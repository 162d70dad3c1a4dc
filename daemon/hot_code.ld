/* Puts together what stays in memory (host/resident_memory.cpp): what a daemon at rest runs, that
   is the loop, timers, adverts and events, and what a reload runs. The kernel maps a program in
   pieces of 64 KiB, and scattered as it is compiled this would keep forty of them.
   The patterns are parts of mangled names. */
SECTIONS {
  .text.resident : {
    hot_code_begin = .;
    *(.text.hot .text.hot.*)
    *(.text._ZN5boost4asio6detail*scheduler[0-9]* .text._ZN5boost4asio6detail*epoll_reactor*)
    *(.text._Z*asio6detail*timer_queue* .text._Z*asio6detail*thread_info_base* .text._Z*handler_work_base*)
    *(.text._Z*any_executor_base* .text._Z*Sp_counted_base* .text._Z*UniqueFd[5aD]*)
    *(.text._Z*reactive_descriptor_service8start_op* .text._Z*OncePerTurn3ask* .text._ZN*4vrrp6encode*)
    *(.text._Z*event6Timers* .text._Z*event*Deadline* .text._Z*event5Alarm* .text._Z*between_ticks*)
    *(.text._Z*vrrp6Router[0-9]* .text._Z*vrrp8Instance[0-9]* .text._Z*DeferredEffects[0-9]*)
    *(.text._Z*AdvertPort[0-9]* .text._Z*AdvertSocket[0-9]* .text._Z*DeferredAdverts[0-9]* .text._Z*Endpoint[0-9]*)
    *(.text._Z*6Outbox* .text._Z*OutgoingPacket* .text._Z*Incoming* .text._Z*ector*SendAdvert* .text._Z*vrrp6EngineC*)
    *(.text._ZNSt7__cxx1112basic_string* .text._ZN5boost4asio20basic_waitable_timer*)
    *(.text._Z*return_program* .text._Z*return_later* .text._Z*keep_little* .text._Z*Supervisor6attach*)
    *(.text._Z*EventSender* .text._Z*ChildEvent* .text._Z*ControlChannel[0-9]* .text._Z*daemon*_message*)
    *(.text._Z*take_events* .text._Z*read_events* .text._Z*ChildProcess3runEvEU* .text._Z*tell_followers*)
    *(.text._Z*sum_words* .text._Z*socket_for*M_invoke* .text._Z*advert_filter* .text._Z*sock_filter*)
    *(.text._Z*build_ipv4_header* .text._Z*7Program[0-9]* .text._Z*set_receive_buffer* .text._Z*ServiceManager6status*)
    INCLUDE reload_code.ld
    hot_code_end = .;
  }
} INSERT BEFORE .text;

/* Their constants: all but the status pages, the checkers' and the parser's long texts, which are help. */
SECTIONS {
  .rodata.resident : {
    hot_data_begin = .;
    *libparser.a*(.rodata .rodata.str1.1 .rodata.cst* .rodata._ZN*)
    EXCLUDE_FILE(*libparser.a* *libstatus.a* *libcheckers.a*) *(.rodata .rodata.[a-z]* .rodata._Z[NZ]*)
    hot_data_end = .;
  }
} INSERT AFTER .rodata;
