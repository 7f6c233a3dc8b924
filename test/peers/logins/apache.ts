// Debian's Apache with Digest and NTLM, with a configuration folder of its own, on loopback.
import { execFileSync, spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { chmodSync, mkdtempSync, readFileSync, rmSync, truncateSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { haveTestTools } from '../../../scripts/test-tools.mjs'
import { freePort, untilListens } from '../../support/ports.ts'
import { writeFiles } from '../programs.ts'

const MODULES = '/usr/lib/apache2/modules'
const TOOLS = {
  apache2: 'apache2-bin',
  openssl: 'openssl',
  [`${MODULES}/mod_auth_gssapi.so`]: 'libapache2-mod-auth-gssapi',
  '/usr/share/doc/gss-ntlmssp': 'gss-ntlmssp',
}
const LOADED =
  'mpm_event authn_core authn_file authz_core authz_user auth_basic auth_digest auth_gssapi alias headers mime ssl'

export const DOMAIN = 'CORP'
export const ACCOUNTS = Array.from({ length: 10 }, (_, i) => ({ name: `user${i}`, password: `open-sesame-${i}` }))

/** A line of the access log. */
export interface Access {
  connection: string
  status: number
  /** In lower case and without the domain; `-` if nobody has logged in. */
  user: string
  method: string
  path: string
  query: URLSearchParams
}

export interface Apache {
  /** Below it are `/digest`, `/stale`, `/ntlm`, `/negotiate`, `/basic` and `/open`. */
  url: string
  secureUrl: string
  /** Returns the lines since the last call. */
  takeLog(): Promise<Access[]>
}

const NTLM = 'AuthType GSSAPI\nGssapiAllowedMech ntlmssp\nGssapiConnectionBound On'
const PLACES = {
  digest: 'AuthType Digest\nAuthUserFile digest-users',
  stale: 'AuthType Digest\nAuthUserFile digest-users\nAuthDigestNonceLifetime 1',
  ntlm: NTLM,
  negotiate: `${NTLM}\nHeader always edit WWW-Authenticate "^NTLM$" "Negotiate"`,
  basic: 'AuthType Basic\nAuthUserFile digest-users',
}

function configuration(folder: string, port: number, securePort: number): string {
  return [
    ...LOADED.split(' ').map((name) => `LoadModule ${name}_module ${MODULES}/mod_${name}.so`),
    `ServerRoot ${folder}\nServerName localhost\nDocumentRoot ${folder}/site\nDefaultRuntimeDir ${folder}`,
    'PidFile pid\nErrorLog errors\nTypesConfig /dev/null\nAddType text/html .html\nUser nobody\nGroup nogroup',
    `Listen 127.0.0.1:${port}\nListen 127.0.0.1:${securePort}`,
    // So connections are replaced during a run.
    'MaxKeepAliveRequests 20',
    'CustomLog access "%{remote}p %>s %u %m %U %q"',
    `AliasMatch ^/\\w+/(\\w+\\.\\w+)$ ${folder}/site/$1`,
    ...Object.entries(PLACES).map(
      ([name, lines]) =>
        `<Location /${name}>\n${lines}\nAuthName office\nRequire valid-user\nRedirectMatch moved$ /${name}/a.txt\n</Location>`,
    ),
    `<VirtualHost *:${securePort}>\nSSLEngine on\nSSLCertificateFile cert\nSSLCertificateKeyFile key\n</VirtualHost>\n`,
  ].join('\n')
}

function writeServer(folder: string, port: number, securePort: number): void {
  const md5 = (text: string): string => createHash('md5').update(text).digest('hex')
  writeFiles(folder, {
    'httpd.conf': configuration(folder, port, securePort),
    'digest-users': ACCOUNTS.map(({ name, password }) => `${name}:office:${md5(`${name}:office:${password}`)}\n`).join(
      '',
    ),
    'ntlm-users': ACCOUNTS.map(
      ({ name, password }) => `${DOMAIN}:${name}:${password}\n:${name}@corp.test:${password}\n`,
    ).join(''),
    'site/a.txt': 'hello',
    'site/page.html': [1, 2, 3].map((i) => `<img src="a.txt?file=${i}">`).join(''),
  })
  const request = 'req -x509 -sha384 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout key -out cert'
  execFileSync('openssl', request.split(' '), { cwd: folder, stdio: 'ignore' })
  chmodSync(folder, 0o755)
}

async function takeLog(file: string): Promise<Access[]> {
  // Apache logs a request after its response.
  await sleep(200)
  const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1)
  truncateSync(file)
  return lines.map((line) => {
    const [connection, status, user, method, path, query] = line.split(' ')
    const name = user.replace(/^.*\\|@.*$/g, '').toLowerCase()
    return { connection, status: Number(status), user: name, method, path, query: new URLSearchParams(query) }
  })
}

export async function withApache<T>(use: (apache: Apache) => Promise<T>): Promise<T> {
  if (!haveTestTools(TOOLS)) throw new Error('These cases need Apache with mod_auth_gssapi and gss-ntlmssp.')
  const folder = mkdtempSync(join(tmpdir(), 'stampede-apache-'))
  const [port, securePort] = [await freePort(), await freePort()]
  writeServer(folder, port, securePort)
  // At its end, Apache signals its whole process group.
  const server = spawn('/usr/sbin/apache2', ['-f', join(folder, 'httpd.conf'), '-DFOREGROUND'], {
    // k6 logs in to the domain that the server names as its target, which is the name of its computer.
    env: { NTLM_USER_FILE: join(folder, 'ntlm-users'), NETBIOS_COMPUTER_NAME: DOMAIN, NETBIOS_DOMAIN_NAME: DOMAIN },
    stdio: ['ignore', 'inherit', 'inherit'],
    detached: true,
  })
  const ended = once(server, 'exit')
  const stop = (): void => void server.kill()
  process.once('exit', stop)
  try {
    await untilListens(server, port)
    const [url, secureUrl] = [`http://127.0.0.1:${port}`, `https://127.0.0.1:${securePort}`]
    return await use({ url, secureUrl, takeLog: () => takeLog(join(folder, 'access')) })
  } finally {
    process.off('exit', stop)
    stop()
    await ended
    rmSync(folder, { recursive: true, force: true })
  }
}
