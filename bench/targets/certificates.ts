import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** Paths of PEM files. */
export interface Certificates {
  /** The only certificate that clients are told to trust. */
  root: string
  /** What the server sends: its own certificate, then the intermediate one. */
  chain: string
  key: string
}

const AUTHORITY = ['basicConstraints=critical,CA:TRUE', 'keyUsage=critical,keyCertSign,cRLSign']
const SERVER = [
  'basicConstraints=critical,CA:FALSE',
  'keyUsage=critical,digitalSignature,keyEncipherment',
  'extendedKeyUsage=serverAuth',
  'subjectAltName=IP:127.0.0.1,DNS:localhost',
]

/** Creates a chain as public sites have one: a root, an intermediate and a server certificate, all with RSA 2048. */
export function createCertificates(folder: string): Certificates {
  const issue = (name: string, extensions: readonly string[], issuer?: string): string => {
    const files = ['-keyout', `${name}.key`, '-out', `${name}.pem`]
    const subject = ['-subj', `/O=Stampede benchmarks/CN=${name}`, ...extensions.flatMap((one) => ['-addext', one])]
    const signer = issuer === undefined ? [] : ['-CA', `${issuer}.pem`, '-CAkey', `${issuer}.key`]
    const request = ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '30']
    execFileSync('openssl', [...request, ...files, ...subject, ...signer], { cwd: folder, stdio: 'pipe' })
    return readFileSync(join(folder, `${name}.pem`), 'latin1')
  }
  issue('root', AUTHORITY)
  const intermediate = issue('intermediate', AUTHORITY, 'root')
  const chain = join(folder, 'chain.pem')
  writeFileSync(chain, issue('server', SERVER, 'intermediate') + intermediate)
  return { root: join(folder, 'root.pem'), chain, key: join(folder, 'server.key') }
}

/**
 * Wraps a command so that it trusts `root`. Stampede and k6 both read `SSL_CERT_FILE`. An inherited
 * `NODE_EXTRA_CA_CERTS` is removed, because every Node process would read that file at its start.
 */
export function trusting(root: string, argv: readonly string[]): string[] {
  return ['env', '-u', 'NODE_EXTRA_CA_CERTS', `SSL_CERT_FILE=${root}`, ...argv]
}
