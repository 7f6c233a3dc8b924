// Debian's nginx with Nchan on loopback: one channel, as server-sent events and as chunks.
import { which } from '../../../scripts/process.mjs'
import { haveTestTools } from '../../../scripts/test-tools.mjs'
import { freePort } from '../../support/ports.ts'
import { ask, startProgram, type StreamServer } from './program.ts'

const MODULES = {
  '/usr/lib/nginx/modules/ngx_nchan_module.so': 'libnginx-mod-nchan',
  '/usr/lib/nginx/modules/ngx_http_headers_more_filter_module.so': 'libnginx-mod-http-headers-more-filter',
}

export interface Nchan extends StreamServer {
  /** Needs `accept: text/event-stream`. Begins with the comment `: hi`, and resumes after a `last-event-id`. */
  sseUrl: string
  /** The same with a comment every second. */
  pingedSseUrl: string
  /** Each message is one chunk, and there are no others. */
  chunkedUrl: string
}

function configuration(port: number): string {
  return `
${Object.keys(MODULES)
  .map((path) => `load_module ${path};`)
  .join('\n')}
daemon off;
user root;
# With several workers, the count in the answer to a publisher can be out of date.
worker_processes 1;
pid nginx.pid;
error_log error.log warn;
events { worker_connections 16384; }
http {
  access_log off;
  client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
  client_body_buffer_size 1m;
  server {
    listen 127.0.0.1:${port} backlog=4096;
    nchan_channel_id news;
    nchan_subscriber_first_message newest;
    location = /sse { nchan_subscriber eventsource; }
    location = /pinged-sse {
      nchan_subscriber eventsource;
      nchan_eventsource_ping_interval 1;
      nchan_eventsource_ping_comment ping;
      nchan_eventsource_ping_event "";
    }
    # Nchan asks for this header, which a task cannot set.
    location = /chunked { more_set_input_headers 'TE: chunked'; nchan_subscriber chunked; }
    location = /publish { nchan_publisher http; nchan_message_buffer_length 1000; }
    location = /status { nchan_stub_status; }
  }
}`
}

export async function startNchan(): Promise<Nchan> {
  if (!haveTestTools({ nginx: 'nginx-light', ...MODULES })) throw new Error('These cases need nginx with Nchan.')
  const port = await freePort()
  const url = `http://127.0.0.1:${port}`
  const open = async (): Promise<number> => Number(/^subscribers: (\d+)/m.exec(await ask(`${url}/status`))?.[1])
  const program = await startProgram({
    command: which('nginx')!,
    args: ['-p', '.', '-c', 'nginx.conf'],
    files: { 'nginx.conf': configuration(port) },
    port,
    ready: open,
  })
  return {
    ...program,
    sseUrl: `${url}/sse`,
    pingedSseUrl: `${url}/pinged-sse`,
    chunkedUrl: `${url}/chunked`,
    open,
    async publish(text = 'news') {
      return JSON.parse(await ask(`${url}/publish`, text, { accept: 'application/json' })).subscribers
    },
  }
}
