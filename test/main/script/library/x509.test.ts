import { expect, test } from 'vitest'
import { load } from './user.ts'

// The expected values are those of k6 1.2.3.

const x509 = await load('k6/crypto/x509')

const EC = `-----BEGIN CERTIFICATE-----
MIIC8jCCApigAwIBAgIUWmJLoGZF5PzxnhEOpEReLpSCVvAwCgYIKoZIzj0EAwIw
gbUxCzAJBgNVBAYTAkRFMQ8wDQYDVQQIDAZCYXllcm4xETAPBgNVBAcMCE3DvG5j
aGVuMQ4wDAYDVQQJDAVXZWcgMTEOMAwGA1UEEQwFODAzMzExEzARBgNVBAoMClNo
b3AsIEluYy4xDTALBgNVBAsMBExvYWQxDDAKBgNVBAsMA1dlYjESMBAGA1UEAwwJ
c2hvcC50ZXN0MRwwGgYJKoZIhvcNAQkBFg1vcHNAc2hvcC50ZXN0MB4XDTI3MDEw
ODEzMTAwNFoXDTI4MDEwODEzMTAwNFowgbUxCzAJBgNVBAYTAkRFMQ8wDQYDVQQI
DAZCYXllcm4xETAPBgNVBAcMCE3DvG5jaGVuMQ4wDAYDVQQJDAVXZWcgMTEOMAwG
A1UEEQwFODAzMzExEzARBgNVBAoMClNob3AsIEluYy4xDTALBgNVBAsMBExvYWQx
DDAKBgNVBAsMA1dlYjESMBAGA1UEAwwJc2hvcC50ZXN0MRwwGgYJKoZIhvcNAQkB
Fg1vcHNAc2hvcC50ZXN0MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEJJCZi687
gI5HjMoEUMVHGlAPgQu7GfR/8Xu6u4L0+WRjUwqeEyRetm48L8QNMaCJxJ42Q3ae
+h3VLhxdjWao/aOBgzCBgDBfBgNVHREEWDBWhhVodHRwczovL3Nob3AudGVzdC9h
LGKHECABDbgAAAAAAAAAAAAAAAGCCXNob3AudGVzdIENb3BzQHNob3AudGVzdIcE
CgAAAYILKi5zaG9wLnRlc3QwHQYDVR0OBBYEFE5sgzP27/mdyTnrsIVKTx5X3S3P
MAoGCCqGSM49BAMCA0gAMEUCIGRHkye214OEifgIQiQppghMvbhtm04CZWiFoWUS
Y5hRAiEAoiBqjrt/MT97Dtdz45M78lnbcp+3G0HN6GJP34W14bg=
-----END CERTIFICATE-----`

/** Of version 1, like the next. */
const PSS = `-----BEGIN CERTIFICATE-----
MIICBjCCATsCFD8eCV8y03ZWzAS2f/lqADIwjBbLMEEGCSqGSIb3DQEBCjA0oA8w
DQYJYIZIAWUDBAICBQChHDAaBgkqhkiG9w0BAQgwDQYJYIZIAWUDBAICBQCiAwIB
MDAOMQwwCgYDVQQDDANwc3MwHhcNMjcwMTA4MTMxMDA0WhcNMjcwMjA3MTMxMDA0
WjAOMQwwCgYDVQQDDANwc3MwgZ8wDQYJKoZIhvcNAQEBBQADgY0AMIGJAoGBALyM
+WE0PTKzq6U9FwXnGUCfNk8Iw28aTp8pQi07eje9QzyRK0RbCbiHlez8XPnGF2Ar
zqGk1FTK9MmpxgOFxXwRqJSpENsog8LwaGvC+byN6/xf6xxAhOOm+p1lGvxsp7hq
BN2PJBqBXszrQ/rUkqi6TT5BnnuZpMIrQfjV0+B/AgMBAAEwQQYJKoZIhvcNAQEK
MDSgDzANBglghkgBZQMEAgIFAKEcMBoGCSqGSIb3DQEBCDANBglghkgBZQMEAgIF
AKIDAgEwA4GBAIHArwSbdUObhjKs1HbXDW+9Ch5zOf4rjMISlDIgq4U5tddwruqb
Ahl4Rg2jO5OQ+CLRorXGxmER/i3KI6AsbkD982QSpzfFJtGWVNV7ehnA+GwXj7++
F4gOq2JGmFcyHLljuVIKTRpcGxVv1Ng6tkdJdw3g+wrHrERGwhorQDOT
-----END CERTIFICATE-----`

const DSA = `-----BEGIN CERTIFICATE-----
MIICeTCCAiYCFGoUVYhJheCz0CA34F90IGOiURHGMAsGCWCGSAFlAwQDAjAOMQww
CgYDVQQDDANkc2EwHhcNMjcwMTA4MTMxMDA0WhcNMjcwMjA3MTMxMDA0WjAOMQww
CgYDVQQDDANkc2EwggG/MIIBNAYHKoZIzjgEATCCAScCgYEAqMWE3CzK7WvnzK2j
ud+Yz2CvmP8hOWgw7qfFW7i0c4QaOjG4L8N0f5IavaNHQN5hwAAORe3BTV7YZ9UV
PadxFcmh5atRr6TodgwFfQXQA9XnAcOpu3eqNCbveVnsdAE75dy6Fx7Kiq2TrWNf
0XiREKlHlGQB+ng7TxUqvop9jrUCHQDZcCi3mXYo4HFfcyfgoxPyVhuQ0g+haf53
MZRvAoGBAIlWXRe9xrLTQhKfE43e30EVwj89Jgs38FFpTYzrAAkfthVW2yu+rn+H
90cCWgUaWugjNX/0fb/JeLUXNgFEueLAeab3eQqU2ToOoEtyepBCnkpISPBCZvFo
jp0kjRVI/L6+MwidyOHZbMQJMIWAqmhNp9rLf6hUY8e5slZJv2/DA4GEAAKBgAKm
5LMTvinqCX3XrukOMOpG/zLdigCj+7ZTIqyVdITpBAkR4CkhXh126guSZc0T3M/T
TUTF0ggksvgwffxS85LRXatI4ZklW4IVpyRXPeEpYCoIkMD86hkzwIoZnV7UK9MQ
CEm7uX8eZoBjWu4auL/KjJMl9R/js7mc4snoZjNmMAsGCWCGSAFlAwQDAgNAADA9
Ah0AtEuXjOZEMYgF8nDzDNqhKd2RJohbfCWdLMYujQIcGFkOQvMsNTk8MHc8G3BW
l8eXgjmgP/zKDtOAOw==
-----END CERTIFICATE-----`

test('a certificate is read as k6 reads it', () => {
  const names = [
    ['2.5.4.6', 'DE'],
    ['2.5.4.8', 'Bayern'],
    ['2.5.4.7', 'München'],
    ['2.5.4.9', 'Weg 1'],
    ['2.5.4.17', '80331'],
    ['2.5.4.10', 'Shop, Inc.'],
    ['2.5.4.11', 'Load'],
    ['2.5.4.11', 'Web'],
    ['2.5.4.3', 'shop.test'],
    ['1.2.840.113549.1.9.1', 'ops@shop.test'],
  ].map(([type, value]) => ({ type, value }))
  const issuer = {
    commonName: 'shop.test',
    country: 'DE',
    stateOrProvinceName: 'Bayern',
    localityName: 'München',
    organizationName: 'Shop, Inc.',
    names,
  }
  const subject = { ...issuer, postalCode: '80331', streetAddress: 'Weg 1', organizationalUnitName: ['Load', 'Web'] }
  const altNames = ['shop.test', '*.shop.test', 'ops@shop.test', '2001:db8::1', '10.0.0.1', 'https://shop.test/a,b']
  expect(x509.parse(EC)).toEqual({
    subject,
    issuer,
    altNames,
    notBefore: '2027-01-08T13:10:04Z',
    notAfter: '2028-01-08T13:10:04Z',
    signatureAlgorithm: 'ECDSA-SHA256',
    fingerPrint: [148, 168, 97, 139, 209, 181, 118, 161, 93, 148, 83, 29, 40, 86, 95, 172, 149, 152, 43, 106],
    publicKey: {
      algorithm: 'ECDSA',
      key: {
        curve: {},
        x: 0x2490998baf3b808e478cca0450c5471a500f810bbb19f47ff17bbabb82f4f964n,
        y: 0x63530a9e13245eb66e3c2fc40d31a089c49e3643769efa1dd52e1c5d8d66a8fdn,
      },
    },
  })
  const bytes = new TextEncoder().encode(EC).buffer
  expect([x509.getSubject(EC), x509.getIssuer(EC), x509.default.getAltNames(bytes)]).toEqual([
    subject,
    issuer,
    altNames,
  ])
})

test('keys of RSA and DSA are numbers, and missing names are empty', () => {
  const [pss, dsa] = [x509.parse(PSS), x509.parse(DSA)]
  expect(pss).toMatchObject({
    subject: { commonName: 'pss', country: '' },
    altNames: [],
    signatureAlgorithm: 'SHA384-RSAPSS',
    publicKey: { algorithm: 'RSA', key: { e: 65537 } },
  })
  expect(pss.publicKey.key.n.toString(16)).toMatch(/^bc8cf961.{240}d5d3e07f$/)
  expect(dsa).toMatchObject({ signatureAlgorithm: 'DSA-SHA256', publicKey: { algorithm: 'DSA' } })
  expect(dsa.publicKey.key.parameters.q).toBe(0xd97028b7997628e0715f7327e0a313f2561b90d20fa169fe7731946fn)
  expect(dsa.publicKey.key.y.toString(16)).toMatch(/^2a6e4b31.*e8663366$/)
})

test('other texts are refused', () => {
  expect(() => x509.parse('hello')).toThrow('failed to decode certificate PEM file')
  expect(() => x509.parse(EC.replace('MIIC', 'AAAA'))).toThrow('failed to parse certificate')
})
