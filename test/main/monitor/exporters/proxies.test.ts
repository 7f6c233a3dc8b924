import { expect, it } from 'vitest'
import { type Case, lastReading } from './scrapes.ts'

const CASES: Case[] = [
  [
    'HAProxy',
    'the slots of the active servers, not those of a backup',
    `haproxy_backend_current_queue{proxy="orders"} 15
     haproxy_server_current_queue{proxy="orders",server="a"} 1
     haproxy_backend_current_sessions{proxy="orders"} 20
     haproxy_backend_limit_sessions{proxy="orders"} 20
     haproxy_backend_active_servers{proxy="orders"} 2
     haproxy_server_current_sessions{proxy="orders",server="a"} 2
     haproxy_server_current_sessions{proxy="orders",server="b"} 2
     haproxy_server_limit_sessions{proxy="orders",server="a"} 2
     haproxy_server_limit_sessions{proxy="orders",server="b"} 2
     haproxy_server_limit_sessions{proxy="orders",server="backup"} 2
     haproxy_backend_http_responses_total{proxy="orders",code="2xx"} 0 8
     haproxy_backend_http_responses_total{proxy="orders",code="5xx"} 0 12
     haproxy_backend_connection_errors_total{proxy="orders"} 0 12
     haproxy_frontend_current_sessions{proxy="web"} 21`,
    {
      'orders proxy.waiting': 16,
      'orders proxy.used': 4,
      'orders proxy.size': 4,
      'orders server.active': 20,
      'orders server.rate': 20,
      'orders server.refused': 12,
      'web server.connections': 21,
    },
  ],
  [
    'HAProxy',
    'no slots without maxconn',
    `haproxy_backend_current_sessions{proxy="free"} 7
     haproxy_backend_active_servers{proxy="free"} 1
     haproxy_server_current_sessions{proxy="free",server="a"} 7
     haproxy_server_limit_sessions{proxy="free",server="a"} NaN`,
    { 'free server.active': 7 },
  ],
  [
    'HAProxy',
    'the separate exporter, without its own process',
    `haproxy_up 1
     haproxy_exporter_build_info 1
     process_open_fds 9
     haproxy_backend_current_queue{backend="orders"} 16
     haproxy_backend_current_server{backend="orders"} 2
     haproxy_server_limit_sessions{backend="orders",server="a"} 1
     haproxy_server_limit_sessions{backend="orders",server="b"} 3
     haproxy_frontend_current_sessions{frontend="web"} 20`,
    { 'orders proxy.waiting': 16, 'orders proxy.size': 4, 'web server.connections': 20 },
  ],
  [
    'Traefik',
    'services and entry points',
    `traefik_service_request_duration_seconds_sum{code="200",service="orders@file"} 0 10
     traefik_service_request_duration_seconds_count{code="200",service="orders@file"} 0 20
     traefik_service_request_duration_seconds_count{code="200",service="api@internal"} 0 1
     traefik_entrypoint_request_duration_seconds_count{code="200",entrypoint="web"} 0 21
     traefik_open_connections{entrypoint="web",protocol="TCP"} 9`,
    {
      'orders@file server.time': 500,
      'orders@file server.rate': 20,
      'web server.rate': 21,
      'web server.connections': 9,
    },
  ],
  [
    'Caddy',
    'each handler by itself',
    `caddy_http_requests_in_flight{handler="headers",server="srv0"} 9
     caddy_http_requests_in_flight{handler="reverse_proxy",server="srv0"} 9
     caddy_http_requests_in_flight{handler="metrics",server="srv1"} 1
     caddy_http_request_duration_seconds_sum{handler="reverse_proxy",server="srv0"} 0 10
     caddy_http_request_duration_seconds_count{handler="reverse_proxy",server="srv0"} 0 20`,
    {
      'srv0 headers server.active': 9,
      'srv0 reverse_proxy server.active': 9,
      'srv0 reverse_proxy server.time': 500,
      'srv0 reverse_proxy server.rate': 20,
    },
  ],
  [
    'Envoy',
    'clusters and listeners, in milliseconds',
    `envoy_cluster_upstream_rq_pending_active{envoy_cluster_name="orders"} 16
     envoy_cluster_upstream_rq_time_sum{envoy_cluster_name="orders"} 0 1000
     envoy_cluster_upstream_rq_time_count{envoy_cluster_name="orders"} 0 20
     envoy_cluster_upstream_rq_pending_overflow{envoy_cluster_name="orders"} 0 3
     envoy_cluster_upstream_rq_active{cluster_name="inbound"} 4
     envoy_cluster_upstream_rq_active{cluster_name="xds-grpc"} 1
     envoy_http_downstream_rq_total{envoy_http_conn_manager_prefix="ingress"} 0 23
     envoy_http_downstream_rq_total{envoy_http_conn_manager_prefix="admin"} 0 1`,
    {
      'orders queue.length': 16,
      'orders server.time': 50,
      'orders server.refused': 3,
      'inbound server.active': 4,
      'ingress server.rate': 23,
    },
  ],
]

it.each(CASES)('recognizes %s: %s', (exporter, _, table, values) => {
  expect(lastReading(table)).toEqual({ recognized: [exporter], values })
})
