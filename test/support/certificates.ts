import { generateKeyPairSync, randomBytes, sign, type KeyObject } from 'node:crypto'
import { BitString, Integer, OctetString, Utf8String } from 'asn1js'
import * as pki from 'pkijs'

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

interface Issued extends Certificate {
  name: string
}

interface Contents {
  /** Host names and addresses. Without them, the certificate is that of an authority. */
  hosts?: pki.GeneralName[]
  /** Default: it signs itself. */
  issuer?: Issued
  keys?: { publicKey: KeyObject; privateKey: KeyObject }
  valid?: [from: number, until: number]
}

/** Not the time of the call, because a test may have replaced the clock by then. */
const LOADED_AT = Date.now()
const DAY_MS = 86_400_000
const ECDSA_WITH_SHA256 = '1.2.840.10045.4.3.2'
const COMMON_NAME = '2.5.4.3'

const host = (value: string) => new pki.GeneralName({ type: 2, value })
const address = (hex: string) =>
  new pki.GeneralName({ type: 7, value: new OctetString({ valueHex: Buffer.from(hex, 'hex') }) })
const LOCAL = [host('localhost'), address('7f000001'), address('1'.padStart(32, '0'))]

let made: Certificates | undefined
let issuer: Issued

/** Creates the certificates once per process. */
export function certificates(): Certificates {
  made ??= make()
  return made
}

/** A certificate for localhost with a key of another type, from an authority that nobody trusts. */
export function certificateWith(keys: NonNullable<Contents['keys']>): Certificate {
  return pemOf(issue('other-key', { hosts: LOCAL, issuer: issue('unknown'), keys }))
}

/** A client certificate with this common name, from the authority of {@link certificates}. */
export function clientNamed(name: string): Certificate {
  certificates()
  return pemOf(issue(name, { issuer, hosts: [host('client.example')] }))
}

function make(): Certificates {
  issuer = issue('ca')
  const middle = issue('middle', { issuer })
  const signed = (name: string, contents: Contents) => pemOf(issue(name, { issuer, ...contents }))
  return {
    ca: issuer.cert,
    good: signed('good', { hosts: LOCAL }),
    named: signed('named', { hosts: [host('localhost')] }),
    expired: signed('expired', { hosts: LOCAL, valid: [Date.UTC(2019, 0), Date.UTC(2020, 0)] }),
    wrongHost: signed('other', { hosts: [host('other.example')] }),
    selfSigned: pemOf(issue('lonely', { hosts: LOCAL })),
    intermediate: middle.cert,
    belowIntermediate: signed('below', { hosts: LOCAL, issuer: middle }),
    client: signed('client', { hosts: [host('client.example')] }),
  }
}

function issue(name: string, { hosts, issuer, keys, valid }: Contents = {}): Issued {
  const { publicKey, privateKey } = keys ?? generateKeyPairSync('ec', { namedCurve: 'prime256v1' })
  const [from, until] = valid ?? [LOADED_AT - DAY_MS, LOADED_AT + 30 * DAY_MS]
  const signature = new pki.AlgorithmIdentifier({ algorithmId: ECDSA_WITH_SHA256 })
  const [extnID, extension] =
    hosts === undefined
      ? [pki.id_BasicConstraints, new pki.BasicConstraints({ cA: true })]
      : [pki.id_SubjectAltName, new pki.AltName({ altNames: hosts })]
  const certificate = new pki.Certificate({
    version: 2,
    serialNumber: new Integer({ valueHex: Buffer.concat([Buffer.of(1), randomBytes(15)]) }),
    signature,
    signatureAlgorithm: signature,
    issuer: distinguishedName(issuer?.name ?? name),
    subject: distinguishedName(name),
    notBefore: new pki.Time({ value: new Date(from) }),
    notAfter: new pki.Time({ value: new Date(until) }),
    subjectPublicKeyInfo: pki.PublicKeyInfo.fromBER(publicKey.export({ type: 'spki', format: 'der' })),
    extensions: [new pki.Extension({ extnID, critical: hosts === undefined, extnValue: extension.toSchema().toBER() })],
  })
  // The library signs only asynchronously.
  const signedPart = new Uint8Array(certificate.encodeTBS().toBER())
  certificate.signatureValue = new BitString({ valueHex: sign('sha256', signedPart, issuer?.key ?? privateKey) })
  const lines = Buffer.from(certificate.toSchema(true).toBER())
    .toString('base64')
    .replace(/.{1,64}/g, '$&\n')
  const cert = `-----BEGIN CERTIFICATE-----\n${lines}-----END CERTIFICATE-----\n`
  return { name, cert, key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString() }
}

function distinguishedName(name: string): pki.RelativeDistinguishedNames {
  const commonName = new pki.AttributeTypeAndValue({ type: COMMON_NAME, value: new Utf8String({ value: name }) })
  return new pki.RelativeDistinguishedNames({ typesAndValues: [commonName] })
}

function pemOf({ key, cert }: Issued): Certificate {
  return { key, cert }
}
