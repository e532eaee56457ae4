# Each task asserts what it gives on Consul.
- hosts: localhost
  gather_facts: false
  module_defaults:
    community.general.consul_kv: { host: 127.0.0.1, port: '{{ consul_port }}', token: '{{ consul_token }}' }
  vars:
    read: { host: 127.0.0.1, port: '{{ consul_port }}', token: '{{ consul_token }}' }
  tasks:
    - community.general.consul_kv: { key: config/deploy/image.tag, value: '1.10', flags: 7 }
      register: created
    - community.general.consul_kv: { key: config/deploy/image.tag, value: '1.10', flags: 7 }
      register: repeated
    - community.general.consul_kv: { key: config/deploy/replicas, value: '3', cas: '0' }
    - community.general.consul_kv: { key: config/deploy/image.tag, value: '1.11', cas: '{{ created.index }}' }
      register: fresh
    - community.general.consul_kv:
        { key: config/deploy/image.tag, value: '1.12', cas: '{{ created.data.ModifyIndex }}' }
      register: stale
    - ansible.builtin.assert:
        that:
          - created.changed and created.data.Flags == 7 and not repeated.changed and fresh.changed and not stale.changed
          - query('community.general.consul_kv', 'config/deploy/image.tag', **read) == ['1.11']
          - query('community.general.consul_kv', 'config/deploy/', recurse=true, **read) == ['1.11', '3']
    - community.general.consul_kv: { key: config/deploy, state: absent, recurse: true }
      register: removed
    - ansible.builtin.assert:
        that:
          - removed.changed
          - query('community.general.consul_kv', 'config/deploy/', recurse=true, **read) == []
