import { X509Certificate } from 'node:crypto'
import { fromBER, type Constructed, type Integer, type ObjectIdentifier, type Utf8String } from 'asn1js'
import type { ModuleFactory } from '../user-context.ts'
import { bytesOf } from './bytes.ts'
import { withDefault } from './exports.ts'

/** `k6/crypto/x509`: reads certificates in PEM format. Has no state, so all users share one object. */
export const createX509: ModuleFactory = () => X509

const X509 = withDefault({
  parse(pem: unknown) {
    const certificate = certificateOf(pem)
    return {
      subject: subjectOf(certificate),
      issuer: issuerOf(certificate),
      notBefore: timeOf(certificate.validFromDate),
      notAfter: timeOf(certificate.validToDate),
      altNames: altNamesOf(certificate),
      signatureAlgorithm: signatureOf(certificate),
      fingerPrint: [...Uint8Array.fromHex(certificate.fingerprint.replaceAll(':', ''))],
      publicKey: publicKeyOf(certificate),
    }
  },
  getAltNames: (pem: unknown) => altNamesOf(certificateOf(pem)),
  getIssuer: (pem: unknown) => issuerOf(certificateOf(pem)),
  getSubject: (pem: unknown) => subjectOf(certificateOf(pem)),
})

function certificateOf(pem: unknown): X509Certificate {
  const text = Buffer.from(bytesOf(pem)).toString()
  if (!text.includes('-----BEGIN ')) throw new Error('failed to decode certificate PEM file')
  try {
    return new X509Certificate(text)
  } catch (cause) {
    throw new Error(`failed to parse certificate: ${(cause as Error).message}`, { cause })
  }
}

function timeOf(date: Date): string {
  return date.toISOString().replace('.000', '')
}

function partsOf(value: unknown): unknown[] {
  return (value as Constructed).valueBlock.value
}

/** The fields of RFC 5280 §4.1 that Node gives only as text for people, or not at all. */
function fieldsOf({ raw }: X509Certificate): Record<'signature' | 'issuer' | 'subject' | 'key', unknown> {
  const fields = partsOf(partsOf(fromBER(raw).result)[0]) as Constructed[]
  // The version comes first, in a tag of its own, unless it is 1.
  const [, signature, issuer, , subject, key] = fields.slice(fields[0]!.idBlock.tagClass === 1 ? 0 : 1)
  return { signature, issuer, subject, key }
}

interface Attribute {
  /** An object identifier, such as `2.5.4.3`. */
  type: string
  value: string
}

function attributesOf(name: unknown): Attribute[] {
  return partsOf(name)
    .flatMap(partsOf)
    .map((pair) => {
      const [type, value] = partsOf(pair) as [ObjectIdentifier, Utf8String]
      return { type: type.getValue(), value: value.valueBlock.value }
    })
}

/** @param number of a type of X.520. */
function valuesOf(names: readonly Attribute[], number: number): string[] {
  return names.filter(({ type }) => type === `2.5.4.${number}`).map(({ value }) => value)
}

function commonFields(names: Attribute[]): object {
  return {
    commonName: valuesOf(names, 3).at(-1) ?? '',
    country: valuesOf(names, 6)[0] ?? '',
    stateOrProvinceName: valuesOf(names, 8)[0] ?? '',
    localityName: valuesOf(names, 7)[0] ?? '',
    organizationName: valuesOf(names, 10)[0] ?? '',
    names,
  }
}

function issuerOf(certificate: X509Certificate): object {
  return commonFields(attributesOf(fieldsOf(certificate).issuer))
}

function subjectOf(certificate: X509Certificate): object {
  const names = attributesOf(fieldsOf(certificate).subject)
  return {
    ...commonFields(names),
    postalCode: valuesOf(names, 17)[0] ?? '',
    streetAddress: valuesOf(names, 9)[0] ?? '',
    organizationalUnitName: valuesOf(names, 11),
  }
}

/** Node writes a name as a string of JSON if it has special characters, and then escapes its commas. */
function altNamesOf({ subjectAltName = '' }: X509Certificate): string[] {
  const entries = subjectAltName.split(', ')
  return ['DNS:', 'email:', 'IP Address:', 'URI:'].flatMap((kind) =>
    entries
      .filter((entry) => entry.startsWith(kind))
      .map((entry) => {
        const name = entry.slice(kind.length)
        if (name.startsWith('"')) return JSON.parse(name) as string
        return kind === 'IP Address:' && name.includes(':') ? new URL(`http://[${name}]`).hostname.slice(1, -1) : name
      }),
  )
}

const RSA_PSS = '1.2.840.113549.1.1.10'

/** The names of k6, by the identifier of the algorithm. For RSA-PSS, by that of its hash. */
const SIGNATURES: Record<string, string> = {
  '1.2.840.113549.1.1.4': 'MD5-RSA',
  '1.2.840.113549.1.1.5': 'SHA1-RSA',
  '1.2.840.113549.1.1.11': 'SHA256-RSA',
  '1.2.840.113549.1.1.12': 'SHA384-RSA',
  '1.2.840.113549.1.1.13': 'SHA512-RSA',
  '2.16.840.1.101.3.4.2.1': 'SHA256-RSAPSS',
  '2.16.840.1.101.3.4.2.2': 'SHA384-RSAPSS',
  '2.16.840.1.101.3.4.2.3': 'SHA512-RSAPSS',
  '1.2.840.10040.4.3': 'DSA-SHA1',
  '2.16.840.1.101.3.4.3.2': 'DSA-SHA256',
  '1.2.840.10045.4.1': 'ECDSA-SHA1',
  '1.2.840.10045.4.3.2': 'ECDSA-SHA256',
  '1.2.840.10045.4.3.3': 'ECDSA-SHA384',
  '1.2.840.10045.4.3.4': 'ECDSA-SHA512',
  '1.3.101.112': 'Ed25519',
}

function signatureOf(certificate: X509Certificate): string {
  const idOf = (algorithm: unknown): string => (partsOf(algorithm)[0] as ObjectIdentifier).getValue()
  const { signature } = fieldsOf(certificate)
  const hash = idOf(signature) === RSA_PSS ? partsOf(partsOf(signature)[1])[0] : undefined
  return SIGNATURES[idOf(hash === undefined ? signature : partsOf(hash)[0])] ?? 'UnknownSignatureAlgorithm'
}

function publicKeyOf(certificate: X509Certificate): { algorithm: string; key: object } {
  const { publicKey } = certificate
  const number = (base64url = ''): bigint => BigInt(`0x${Buffer.from(base64url, 'base64url').toString('hex')}`)
  switch (publicKey.asymmetricKeyType) {
    case 'rsa': {
      const { n, e } = publicKey.export({ format: 'jwk' })
      return { algorithm: 'RSA', key: { n: number(n), e: Number(number(e)) } }
    }
    case 'ec': {
      const { x, y } = publicKey.export({ format: 'jwk' })
      return { algorithm: 'ECDSA', key: { curve: {}, x: number(x), y: number(y) } }
    }
    case 'dsa': {
      const [algorithm, bits] = partsOf(fieldsOf(certificate).key)
      const [p, q, g, y] = [...partsOf(partsOf(algorithm)[1]), ...partsOf(bits)].map((one) =>
        (one as Integer).toBigInt(),
      )
      return { algorithm: 'DSA', key: { parameters: { p, q, g }, p, q, g, y } }
    }
    default:
      throw new Error('unsupported public key algorithm')
  }
}
