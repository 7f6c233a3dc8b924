import { mkdirSync, mkdtempSync, readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { Agent, get } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePort } from '../../test/support/ports.ts'
import { childrenOf } from '../proc.ts'
import { end, startOn } from '../started.ts'
import { createCertificates, type Certificates } from './certificates.ts'
import type { Counted } from './counted.ts'
import { ARTICLES, articles, shopFiles } from './shop-files.ts'

/** A request in the server's log. */
export interface Logged {
  /** When it was answered, ms since the epoch. */
  atMs: number
  /** The id of its response. That of a login is also its token. */
  id: string
  /** Its bearer token. */
  token: string | null
}

/** Containers often allow a process only 20,000 open files. */
export const MOST_CONNECTIONS = 19_000

const LOG = { file: 'access.log', flushMs: 200 }

/** No two responses are equal: each has a new id in the header `X-Request-Id` and, except for `/catalogue`, in its body. */
export interface Nginx extends Counted {
  /**
   * HTTP, without a slash at the end. `/` returns 100 bytes, `/10k` 10,240 bytes; `/login` sets a cookie and returns a
   * token. `/items` is a JSON list, gzipped on request, `/page` an HTML page, and `/1m` has 1 MiB. `/articles` is a short
   * list, `/catalogue` a long one that is always gzipped, and `/order/ID` accepts an order.
   */
  url: string
  /** The same as `url`, but its requests are logged. */
  loggingUrl: string
  /** `/new-connection` fails on a connection that was used before, `/new-session` also on a resumed TLS session. */
  tlsUrl: string
  /** TLS. Requests over HTTP/1.1 fail. */
  http2Url: string
  /** Path of the root certificate of its chain. */
  root: string
  /** The logged requests since the last call, in their order. Only while no client is sending. */
  takeLog(): Promise<Logged[]>
  stop(): Promise<void>
}

/**
 * Starts nginx with one worker on one core, as the target for all contestants.
 * @param scratch folder for its files
 */
export async function startNginx(core: number, scratch: string): Promise<Nginx> {
  const [port, tlsPort, http2Port, loggingPort] = await Promise.all([freePort(), freePort(), freePort(), freePort()])
  const folder = mkdtempSync(join(scratch, 'nginx-'))
  const certificates = createCertificates(folder)
  prepare(folder, configuration([port, tlsPort, http2Port, loggingPort], certificates))
  const child = startOn(core, ['nginx', '-p', folder, '-c', join(folder, 'nginx.conf'), '-g', 'daemon off;'], {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin` },
  })
  const agent = new Agent({ keepAlive: true, maxSockets: 1 })
  const url = `http://127.0.0.1:${port}`
  let asked = 0
  const requests = async (): Promise<number> =>
    Number(/\n (\d+) (\d+) (\d+) /.exec(await ask(`${url}/status`, agent))?.[3]) - ++asked
  await untilAnswers(requests)
  return {
    url,
    loggingUrl: `http://127.0.0.1:${loggingPort}`,
    tlsUrl: `https://127.0.0.1:${tlsPort}`,
    http2Url: `https://127.0.0.1:${http2Port}`,
    root: certificates.root,
    pids: [child.pid ?? 0, ...childrenOf(child.pid ?? 0)],
    requests,
    takeLog: () => takeLog(join(folder, LOG.file)),
    async stop() {
      agent.destroy()
      await end(child, 'SIGQUIT')
    },
  }
}

async function takeLog(path: string): Promise<Logged[]> {
  await sleep(2 * LOG.flushMs)
  const lines = readFileSync(path, 'latin1').split('\n').slice(0, -1)
  truncateSync(path)
  return lines.map((line) => {
    const [seconds, id = '', , token = null] = line.split(' ')
    return { atMs: Math.round(1000 * Number(seconds)), id, token }
  })
}

function ask(url: string, agent: Agent): Promise<string> {
  return new Promise((resolve, reject) =>
    get(url, { agent }, (response) => resolve(text(response))).on('error', reject),
  )
}

async function untilAnswers(requests: () => Promise<number>): Promise<void> {
  for (let attempt = 0; attempt < 200; attempt++) {
    if (
      await requests().then(
        () => true,
        () => false,
      )
    )
      return
    await sleep(25)
  }
  throw new Error('nginx does not answer; is it installed? (Debian: apt-get install nginx-light)')
}

function prepare(folder: string, settings: string): void {
  mkdirSync(join(folder, 'html'))
  for (const [name, content] of Object.entries(shopFiles())) writeFileSync(join(folder, 'html', name), content)
  writeFileSync(join(folder, 'nginx.conf'), settings)
}

/** Length of `$request_id`. */
const ID_BYTES = 32

function configuration(
  [port, tlsPort, http2Port, loggingPort]: readonly number[],
  { chain, key }: Certificates,
): string {
  const tiny = `return 200 '{"ok":true,"id":"$request_id","pad":"${'0123456789'.repeat(4)}"}';`
  const requestId = 'add_header X-Request-Id $request_id;'
  const locations = `
    ${requestId}
    default_type application/json;
    root html;
    ssi_types *;
    location / { ${tiny} }
    location = /new-connection { if ($connection_requests != 1) { return 412; } ${tiny} }
    location = /new-session { if ($connection_requests != 1) { return 412; } if ($ssl_session_reused = r) { return 412; } ${tiny} }
    location = /login { ${requestId} add_header Set-Cookie "sid=$request_id; Path=/; HttpOnly"; return 200 '{"user":{"id":7,"name":"Ada"},"token":"$request_id"}'; }
    location = /10k { default_type text/plain; return 200 '$request_id\\n${'x'.repeat(1023 - ID_BYTES)}${'$kib'.repeat(9)}'; }
    location = /items { ssi on; gzip on; gzip_types application/json; }
    location = /articles { return 200 '{"id":"$request_id","items":${articles(ARTICLES.page)}}'; }
    location = /catalogue { ${requestId} add_header Content-Encoding gzip; }
    location /order/ { return 201 '{"id":"$request_id","state":"new","count":2}'; }
    location = /page { ssi on; default_type 'text/html; charset=utf-8'; }
    location = /1m { ssi on; default_type text/plain; }`
  return `
user root;
worker_processes 1;
worker_rlimit_nofile ${MOST_CONNECTIONS + 1000};
pid nginx.pid;
error_log error.log crit;
events { worker_connections ${MOST_CONNECTIONS}; use epoll; multi_accept on; }
http {
  access_log off;
  log_format users '$msec $request_id $http_authorization';
  client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
  client_body_buffer_size 64k;
  keepalive_requests 1000000000;
  keepalive_timeout 300s;
  tcp_nodelay on;
  open_file_cache max=100 inactive=600s;
  open_file_cache_valid 600s;
  ssl_certificate "${chain}";
  ssl_certificate_key "${key}";
  ssl_protocols TLSv1.2 TLSv1.3;
  map '' $kib { default ${'x'.repeat(1024)}; }
  server {
    listen 127.0.0.1:${port} backlog=4096;
    listen 127.0.0.1:${tlsPort} ssl backlog=4096;
    location = /status { stub_status; }${locations}
  }
  server {
    listen 127.0.0.1:${loggingPort} backlog=4096;
    access_log ${LOG.file} users buffer=1m flush=${LOG.flushMs}ms;${locations}
  }
  server {
    listen 127.0.0.1:${http2Port} ssl http2 backlog=4096;
    if ($server_protocol != HTTP/2.0) { return 505; }${locations}
  }
}`
}
