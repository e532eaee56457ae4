# This play uses each of Ansible's modules for services and checks. It runs once to add everything, and once more to remove it.
- hosts: localhost
  gather_facts: false
  vars:
    access: &access
      host: 127.0.0.1
      port: '{{ consul_port }}'
      token: '{{ consul_token }}'
  tasks:
    - when: state == 'present'
      block:
        - community.general.consul_agent_service: &service
            <<: *access
            name: shop-new
            id: shop-new-1
            service_port: 8001
            tags: [v1]
            meta: { team: blue }
            weights: { passing: 5, warning: 2 }
            enable_tag_override: true
        - community.general.consul_agent_service: *service
          register: repeated
          failed_when: repeated.changed
        - community.general.consul_agent_service:
            <<: *service
            tags: [v2]
        - community.general.consul_agent_check: &check
            <<: *access
            name: alive
            id: shop-new-alive
            service_id: shop-new-1
            http: 'http://localhost:{{ target_port }}/'
            interval: 1s
        - community.general.consul_agent_check:
            <<: *check
            notes: changed
        - community.general.consul:
            <<: *access
            service_name: shop-old
            service_port: 8002
            tcp: 'localhost:{{ target_port }}'
            interval: 1s
    - when: state == 'absent'
      block:
        - community.general.consul_agent_check:
            <<: *access
            id: shop-new-alive
            state: absent
          register: removed
          failed_when: not removed.changed
        - community.general.consul_agent_service:
            <<: *access
            id: shop-new-1
            state: absent
        # The module `consul` looks for a service without its token, so it can remove none where tokens are required.
        - community.general.consul_agent_service:
            <<: *access
            id: shop-old
            state: absent
