import { z } from 'zod'
import { problem, type Problem } from '../../../errors.ts'
import { msg } from '../../../messages/en/request.ts'
import { defined } from '../../../records.ts'
import { certificateData } from '../../data/certificate-rows.ts'
import { parseRowPath } from '../../data/uploads.ts'
import { isClosed } from '../../load/load.ts'
import type { TaskSpec, UserCertificate } from '../../task.ts'
import { field, type Refuse } from './task-fields.ts'

/** Reads and checks `transport.userCertificate`. No message shows a value, because it may be a key. */

const MAX_LENGTH = 1000
const VARIABLE = /^\{\{[^{}]*\}\}$/

const fromRow = (description: string, example: string) =>
  field(readColumns, { type: 'string', description, examples: [example] }).optional()

export const userCertificateObject = z
  .strictObject({
    cert: fromRow('The column with the certificate as PEM text, or a path with columns.', '{{users.cert}}'),
    key: fromRow('The same for its private key. Default: it is in cert.', 'keys/{{users.name}}.key'),
    pfx: fromRow(
      'Instead of cert and key: the column with PKCS#12 as base64, or a path with columns.',
      '{{users.pfx}}',
    ),
    passphrase: field(readPassphrase, {
      type: 'string',
      description: "The column with the passphrase of key or pfx, or '{{env.NAME}}'.",
    }).optional(),
  })
  .meta({
    description: 'Instead of cert or pfx: a client certificate for each virtual user, from its row of a data file.',
  })
  .transform((fields) => defined<UserCertificate>(fields))

function readColumns(value: unknown, refuse: Refuse): string | undefined {
  const text = typeof value === 'string' && value.length <= MAX_LENGTH ? value.trim() : ''
  return parseRowPath(text) === null ? refuse(msg('userCertificate.noColumn'), msg('userCertificate.example')) : text
}

function readPassphrase(value: unknown, refuse: Refuse): string | undefined {
  const text = typeof value === 'string' && value.length <= MAX_LENGTH ? value.trim() : ''
  return VARIABLE.test(text) && (text.startsWith('{{env.') || parseRowPath(text) !== null)
    ? text
    : refuse(msg('userCertificate.noColumn'), msg('tls.writeVariable'))
}

/** A single request has become a step by now, unless it uses TCP. */
export function userCertificateProblems({ transport, steps, load }: TaskSpec): Problem[] {
  if (transport.userCertificate === undefined) return []
  const { cert, key, pfx } = transport.userCertificate
  const path = 'transport.userCertificate'
  const others = {
    'transport.cert': transport.cert,
    'transport.pfx': transport.pfx,
    'transport.connectionScope': transport.connectionScope === 'shared' ? true : undefined,
    'load.connections': isClosed(load) ? undefined : load.connections,
  }
  return [
    steps === undefined && problem(path, msg('userCertificate.needsSteps'), msg('hint.remove')),
    (cert ?? pfx) === undefined &&
      problem(`${path}.cert`, msg('tls.certificateIncomplete', { missing: 'cert' }), msg('userCertificate.example')),
    pfx !== undefined &&
      (cert ?? key) !== undefined &&
      problem(`${path}.pfx`, msg('tls.pfxTwice'), msg('tls.keepCertificate')),
    certificateData(transport).length > 1 &&
      problem(path, msg('userCertificate.twoFiles'), msg('userCertificate.example')),
    ...Object.entries(others).map(
      ([field, value]) => value !== undefined && problem(field, msg('userCertificate.conflict'), msg('hint.remove')),
    ),
  ].filter((found) => found !== false)
}
