daemon off;
pid nginx.pid;

events {
  worker_connections {{ config.workers | nginx }};
}

http {
  access_log off;
{%- assign kinds = "client_body,proxy,fastcgi,uwsgi,scgi" | split: "," %}
{%- for kind in kinds %}
  {{ kind }}_temp_path temp;
{%- endfor %}

  # A retry would hide a request that reached a stopped backend.
  proxy_next_upstream off;
{% for name in config.backends %}
  upstream {{ name }} {
  {%- for instance in services[name] %}
    server {{ instance.endpoint | nginx }} max_fails=0;
  {%- else %}
    server 127.0.0.1:1 down;
  {%- endfor %}
  }
{% endfor %}
  server {
    # The port and $id of this instance.
    include instance.conf;
    set $greeting {{ config.greeting | nginx }};

    location / {
      return 200 '{"id": "$id", "greeting": "$greeting"}';
    }
{% for name in config.backends %}
    location /{{ name }}/ {
      proxy_pass http://{{ name }}/;
    }
{% endfor %}
  }
}
