import { byLabel, type Exporter } from './exporter.ts'
import {
  count,
  first,
  gauge,
  ifKnown,
  limit,
  mean,
  meanMs,
  observations,
  product,
  rate,
  ratio,
  sumOfFormulas,
} from './formulas.ts'
import type { Labels } from './raw-series.ts'

/**
 * The time of an upstream is `server.time`, not `downstream.time`: behind a proxy is the target itself, so whatever
 * slows the target down would look like a slow call to another service.
 */

const HAPROXY = {
  name: 'HAProxy',
  source: 'the exporter of HAProxy 2.6.12, and prometheus/haproxy_exporter 0.14.0',
  up: 'haproxy_up',
}

/** Backup servers and those that are down also report their `maxconn`. The limit of a backend is only its `fullconn`. */
const haproxySlots = product(
  ratio(limit('haproxy_server_limit_sessions'), count('haproxy_server_limit_sessions')),
  first(limit('haproxy_backend_active_servers'), limit('haproxy_backend_current_server')),
)

const TRAEFIK = { name: 'Traefik', source: 'traefik/traefik 3.7.1' }
const ENVOY = { name: 'Envoy', source: 'the statistics in the manual of envoyproxy/envoy' }

/** Leaves out the proxy's own pages, such as that of its metrics. */
function except(own: RegExp, subject: (labels: Labels) => string): (labels: Labels) => string | undefined {
  return (labels) => (own.test(subject(labels)) ? undefined : subject(labels))
}

export const PROXIES: Exporter[] = [
  {
    ...HAPROXY,
    subject: byLabel('proxy', 'backend'),
    // Its times are means of the last 1,024 requests, which hide a change for too long.
    signals: {
      // Requests that stick to a server wait in the queue of that server.
      'proxy.waiting': sumOfFormulas(gauge('haproxy_backend_current_queue'), gauge('haproxy_server_current_queue')),
      'proxy.used': ifKnown(haproxySlots, gauge('haproxy_server_current_sessions')),
      'proxy.size': haproxySlots,
      'server.active': gauge('haproxy_backend_current_sessions'),
      'server.rate': first(rate('haproxy_backend_http_responses_total'), rate('haproxy_backend_sessions_total')),
      // Includes the requests whose time in the queue ran out.
      'server.refused': rate('haproxy_backend_connection_errors_total'),
    },
  },
  {
    ...HAPROXY,
    subject: byLabel('proxy', 'frontend'),
    signals: { 'server.connections': gauge('haproxy_frontend_current_sessions') },
  },
  {
    ...TRAEFIK,
    subject: except(/@internal$/, byLabel('service')),
    signals: {
      'server.time': meanMs('traefik_service_request_duration_seconds'),
      'server.rate': observations('traefik_service_request_duration_seconds'),
    },
  },
  {
    ...TRAEFIK,
    subject: byLabel('entrypoint'),
    signals: {
      'server.time': meanMs('traefik_entrypoint_request_duration_seconds'),
      'server.rate': observations('traefik_entrypoint_request_duration_seconds'),
      'server.connections': gauge('traefik_open_connections'),
    },
  },
  {
    name: 'Caddy',
    source: 'caddyserver/caddy 2.6.2',
    // Each handler that a request passes counts it, so handlers cannot be added up.
    subject: except(/ metrics$/, ({ server = '', handler = '' }) => `${server} ${handler}`),
    signals: {
      'server.active': gauge('caddy_http_requests_in_flight'),
      'server.time': meanMs('caddy_http_request_duration_seconds'),
      'server.rate': observations('caddy_http_request_duration_seconds'),
    },
  },
  {
    ...ENVOY,
    // The second names of the labels are those of Istio.
    subject: except(/^(?:xds-grpc|prometheus_stats)$/, byLabel('envoy_cluster_name', 'cluster_name')),
    signals: {
      'queue.length': gauge('envoy_cluster_upstream_rq_pending_active'),
      'server.active': gauge('envoy_cluster_upstream_rq_active'),
      'server.time': mean('envoy_cluster_upstream_rq_time'),
      'server.rate': rate('envoy_cluster_upstream_rq_total'),
      // After `upstream_cx_overflow`, a request only waits.
      'server.refused': sumOfFormulas(
        rate('envoy_cluster_upstream_rq_pending_overflow'),
        rate('envoy_cluster_upstream_rq_active_overflow'),
      ),
    },
  },
  {
    ...ENVOY,
    subject: except(/^admin$/, byLabel('envoy_http_conn_manager_prefix', 'http_conn_manager_prefix')),
    signals: {
      'server.active': gauge('envoy_http_downstream_rq_active'),
      'server.time': mean('envoy_http_downstream_rq_time'),
      'server.rate': rate('envoy_http_downstream_rq_total'),
      'server.connections': gauge('envoy_http_downstream_cx_active'),
    },
  },
]
