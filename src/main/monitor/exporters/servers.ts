import { byLabel, type Exporter } from './exporter.ts'
import { gauge, limit, meanMs, minus, observations, rate, ratio } from './formulas.ts'

/** Without the requests for metrics and health. */
const MICROMETER_REQUESTS = 'http_server_requests_seconds{uri!~"/actuator.*|/metrics|/prometheus"}'

export const SERVERS: Exporter[] = [
  {
    name: 'Tomcat',
    source: 'micrometer-metrics/micrometer 1.18.0-M1',
    subject: byLabel('name'),
    signals: {
      'workers.busy': gauge('tomcat_threads_busy_threads'),
      'workers.size': limit('tomcat_threads_config_max_threads'),
    },
  },
  {
    name: 'Jetty',
    source: 'micrometer-metrics/micrometer 1.18.0-M1',
    signals: {
      'workers.waiting': gauge('jetty_threads_jobs'),
      'workers.busy': gauge('jetty_threads_busy'),
      'workers.size': limit('jetty_threads_config_max'),
    },
  },
  {
    name: 'Micrometer',
    source: 'published output of Spring Boot and Quarkus, versions unknown',
    signals: { 'server.time': meanMs(MICROMETER_REQUESTS), 'server.rate': observations(MICROMETER_REQUESTS) },
  },
  {
    name: 'Micrometer',
    source: 'published output of Spring Boot and Quarkus, versions unknown',
    subject: byLabel('client_name', 'clientName'),
    signals: { 'downstream.time': meanMs('http_client_requests_seconds') },
  },
  {
    name: 'PHP-FPM',
    source: 'the status page of PHP 8.2, and hipages/php-fpm_exporter 2.2.0',
    kind: 'exporter',
    up: 'phpfpm_up',
    subject: byLabel('pool'),
    signals: {
      'workers.waiting': gauge('phpfpm_listen_queue'),
      'workers.busy': gauge('phpfpm_active_processes'),
      // `pm.max_children` is not reported. Under load, the pool grows to it.
      'workers.size': gauge('phpfpm_total_processes'),
      'server.rate': rate('phpfpm_accepted_connections'),
    },
  },
  {
    name: 'Apache',
    source: 'Lusitaniae/apache_exporter 0.12.0',
    kind: 'exporter',
    up: 'apache_up',
    signals: {
      'workers.busy': gauge('apache_workers{state="busy"}'),
      // The scoreboard can have more slots than `MaxRequestWorkers` allows, so only started workers count.
      'workers.size': gauge('apache_workers'),
      'server.time': ratio(rate('apache_duration_ms_total'), rate('apache_accesses_total')),
      'server.rate': rate('apache_accesses_total'),
      'server.connections': gauge('apache_connections{state="total"}'),
    },
  },
  {
    name: 'nginx',
    source: 'nginx/nginx-prometheus-exporter 0.11.0',
    kind: 'exporter',
    up: 'nginx_up',
    signals: {
      'server.rate': rate('nginx_http_requests_total'),
      'server.connections': gauge('nginx_connections_active'),
      'server.refused': minus(rate('nginx_connections_accepted'), rate('nginx_connections_handled')),
    },
  },
]
