/* Puts together what a daemon at rest runs: the loop, timers, adverts, events. The kernel maps a
   program in pieces of 64 KiB, and scattered as it is compiled this would keep twenty of them.
   The patterns are parts of mangled names; one that matches nothing costs memory and no more. */
SECTIONS {
  .text.resting : {
    *(.text.hot .text.hot.*)
    *(.text._ZN5boost4asio6detail*scheduler[0-9]* .text._ZN5boost4asio6detail*epoll_reactor*)
    *(.text._Z*asio6detail*timer_queue* .text._Z*asio6detail*thread_info_base* .text._Z*handler_work_base*)
    *(.text._Z*any_executor_base* .text._Z*Sp_counted_base* .text._Z*UniqueFd[5aD]* .text._Z*8PassedFd*)
    *(.text._Z*reactive_descriptor_service8start_op* .text._Z*OncePerTurn3ask* .text._ZN*4vrrp6encode*)
    *(.text._Z*event6Timers* .text._Z*event*Deadline* .text._Z*event5Alarm* .text._Z*between_ticks*)
    *(.text._Z*vrrp6Router[0-9]* .text._Z*vrrp8Instance[0-9]* .text._Z*DeferredEffects[0-9]*)
    *(.text._Z*AdvertPort[0-9]* .text._Z*AdvertSocket[0-9]* .text._Z*DeferredAdverts[0-9]* .text._Z*Endpoint[0-9]*)
    *(.text._Z*6Outbox* .text._Z*OutgoingPacket* .text._Z*Incoming* .text._Z*ector*SendAdvert* .text._Z*vrrp6EngineC*)
    *(.text._ZNSt7__cxx1112basic_string* .text._ZN5boost4asio20basic_waitable_timer*)
    *(.text._Z*return_program* .text._Z*return_later* .text._Z*keep_little* .text._Z*Supervisor6attach*)
    *(.text._Z*EventSender* .text._Z*ChildEvent* .text._Z*ControlChannel[0-9]* .text._Z*daemon*_message*)
  }
} INSERT BEFORE .text;
