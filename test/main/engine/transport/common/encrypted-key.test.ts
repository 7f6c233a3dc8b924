import { expect, test } from 'vitest'
import { secureContextOf } from '../../../../../src/main/engine/transport/common/tls-context.ts'

/**
 * Test keys. The first seems to decrypt with a wrong passphrase, the second without any. This happens with about one
 * key in 250, when the padding of the decrypted text is valid by chance.
 */
const OPENS_WITH_WRONG = `-----BEGIN ENCRYPTED PRIVATE KEY-----
MIH0MF8GCSqGSIb3DQEFDTBSMDEGCSqGSIb3DQEFDDAkBBAVX8xPkPmHatQXATwu
F0EmAgIIADAMBggqhkiG9w0CCQUAMB0GCWCGSAFlAwQBKgQQUnVbSsIbM+Hu+N/0
/ouB2QSBkFLqCy5DWSS8jvecF4Oudpaur3MCGzoOMwc5c1c02oIL2u38LmwhluRg
PRH8s60TZJycVEyl+TqL7xNC+F8orWVsLCKs/oA8g5X1jWtv9BibNkozjkEYgaOz
tJEylAT5krg/RShYC+5yAYHPxMq3A43nyFkKXzdQv1LXj6/N+NlKUGRh8JxMIZma
mEJJ3aNTlw==
-----END ENCRYPTED PRIVATE KEY-----
`
const OPENS_WITH_NONE = `-----BEGIN ENCRYPTED PRIVATE KEY-----
MIH0MF8GCSqGSIb3DQEFDTBSMDEGCSqGSIb3DQEFDDAkBBBKlbDluQ8enWmxCJe7
3Y3lAgIIADAMBggqhkiG9w0CCQUAMB0GCWCGSAFlAwQBKgQQ8mSjNNdlwX/1nzzY
c6CMrgSBkPU5NsZADiXHP5ngpY+4jhpDtU73KWR1U/yS9Ba9JKyHFxNBMhCaqAqP
LFnjdnEJhJKfLCnaa6rfqApl/S45X54fqzy6PnO6AE1ZOMTPAAYsPg2K2SeucZFo
IxcWRuTqcJ8lJbAFTcZIudBeNeBZrIdVk+0501kRFg+ZxQDVoLTN8p+pb3vXeHNw
anDj1RBcEA==
-----END ENCRYPTED PRIVATE KEY-----
`

test('a missing or wrong passphrase is named, also when the key seems to open', () => {
  expect(() => secureContextOf({ tls: { key: OPENS_WITH_NONE } })).toThrow(
    'The key of the client certificate is encrypted.',
  )
  expect(() => secureContextOf({ tls: { key: OPENS_WITH_WRONG, passphrase: 'wrong' } })).toThrow(
    'The passphrase for the key of the client certificate is wrong.',
  )
  expect(() => secureContextOf({ tls: { key: OPENS_WITH_WRONG, passphrase: 'geheim' } })).not.toThrow()
})
