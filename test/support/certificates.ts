import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Key and certificate in PEM format. */
export interface Certificate {
  key: string
  cert: string
}

export interface Certificates {
  /** The authority that signed all of the following except `selfSigned` and `belowIntermediate`. */
  ca: string
  /** For localhost, 127.0.0.1 and ::1. */
  good: Certificate
  /** For the name localhost, without IP addresses. */
  named: Certificate
  /** Like `good`, but expired in 2020. */
  expired: Certificate
  /** For other.example only. */
  wrongHost: Certificate
  /** For localhost, signed by itself. */
  selfSigned: Certificate
  /** The certificate of an authority between `ca` and `belowIntermediate`. */
  intermediate: string
  /** Like `good`, but valid only together with `intermediate`. */
  belowIntermediate: Certificate
  /** A client certificate. */
  client: Certificate
}

const LOCAL = 'DNS:localhost,IP:127.0.0.1,IP:::1'

/** Only `openssl ca` can set the dates in OpenSSL 3.0. */
const CONFIG = `
[ca]
default_ca = own
[own]
new_certs_dir = .
database = index.txt
rand_serial = yes
default_md = sha256
policy = anything
copy_extensions = copy
unique_subject = no
[anything]
commonName = supplied
[req]
distinguished_name = name
[name]
`

let made: Certificates | undefined

/** Creates the certificates with openssl, once per process. Takes about 250 ms. */
export function certificates(): Certificates {
  made ??= make()
  return made
}

function make(): Certificates {
  const folder = mkdtempSync(join(tmpdir(), 'stampede-certificates-'))
  try {
    writeFileSync(join(folder, 'ca.cnf'), CONFIG)
    writeFileSync(join(folder, 'index.txt'), '')
    const ca = selfSigned(folder, 'ca', 'basicConstraints=critical,CA:TRUE')
    return {
      ca: ca.cert,
      good: signed(folder, 'good', LOCAL),
      named: signed(folder, 'named', 'DNS:localhost'),
      expired: signed(folder, 'expired', LOCAL, ['-startdate', '20190101000000Z', '-enddate', '20200101000000Z']),
      wrongHost: signed(folder, 'other', 'DNS:other.example'),
      selfSigned: selfSigned(folder, 'lonely', `subjectAltName=${LOCAL}`),
      intermediate: issued(folder, 'middle', 'basicConstraints=critical,CA:TRUE', 'ca').cert,
      belowIntermediate: issued(folder, 'below', `subjectAltName=${LOCAL}`, 'middle'),
      client: signed(folder, 'client', 'DNS:client.example'),
    }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

function selfSigned(folder: string, name: string, extension: string): Certificate {
  openssl(folder, [
    'req',
    '-x509',
    ...newKey(name),
    '-days',
    '30',
    '-subj',
    `/CN=${name}`,
    '-addext',
    extension,
    '-out',
    `${name}.pem`,
  ])
  return read(folder, name)
}

function signed(folder: string, name: string, subjectAltName: string, dates?: string[]): Certificate {
  return issued(folder, name, `subjectAltName=${subjectAltName}`, 'ca', dates)
}

function issued(folder: string, name: string, extension: string, issuer: string, dates = ['-days', '30']): Certificate {
  openssl(folder, [
    'req',
    ...newKey(name),
    '-config',
    'ca.cnf',
    '-subj',
    `/CN=${name}`,
    '-addext',
    extension,
    '-out',
    `${name}.csr`,
  ])
  openssl(folder, [
    'ca',
    '-batch',
    '-notext',
    '-config',
    'ca.cnf',
    '-cert',
    `${issuer}.pem`,
    '-keyfile',
    `${issuer}.key`,
    ...dates,
    '-in',
    `${name}.csr`,
    '-out',
    `${name}.pem`,
  ])
  return read(folder, name)
}

function newKey(name: string): string[] {
  return ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-keyout', `${name}.key`]
}

function read(folder: string, name: string): Certificate {
  return {
    key: readFileSync(join(folder, `${name}.key`), 'utf8'),
    cert: readFileSync(join(folder, `${name}.pem`), 'utf8'),
  }
}

function openssl(folder: string, args: string[]): void {
  execFileSync('openssl', args, { cwd: folder, stdio: 'pipe' })
}
