import { readFileSync } from 'node:fs'
import { errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/lanes.ts'
import { certificateData, isInRow, type CertificatePart } from '../../../shared/task/data/certificate-rows.ts'
import { certificatePaths, parseRowPath, type RowPath } from '../../../shared/task/data/uploads.ts'
import type { DataSpec } from '../../../shared/task/task.ts'
import type { Workload } from '../../../shared/task/workload.ts'
import { openData } from '../../data/open-data.ts'
import type { CompiledRequest, TlsSettings } from '../transport/common/compiled-request.ts'
import { LaneFailure } from '../transport/common/failure.ts'
import { secureContextOf } from '../transport/common/tls-context.ts'
import { constantText, cursorsOf, type Rows } from './variables.ts'

/** The client certificates in the rows of a task with `transport.userCertificate`. */
export class UserCertificates {
  readonly #rows: Rows
  readonly #files: NonNullable<DataSpec['files']>
  readonly #paths: readonly Required<RowPath>[]
  readonly #passphrase: RowPath | string

  constructor(spec: Workload, data: ReadonlyMap<string, Rows>) {
    const [name = ''] = certificateData(spec.transport)
    const { passphrase = '' } = spec.transport.userCertificate!
    this.#rows = data.get(name)!
    this.#files = spec.data![name]!.files ?? {}
    this.#paths = certificatePaths(spec.transport)
    this.#passphrase = parseRowPath(passphrase) ?? constantText(passphrase, spec) ?? ''
  }

  /** The same text for two iterations if they have the same certificate. */
  identityOf(n: number): string {
    const row = this.#rows.row(n)
    return this.#paths.map((path) => path.pathIn(row, this.#rows.columns)).join('\0')
  }

  /** Adds the certificate of iteration `n`. Throws LaneFailure `tls` if that cannot be used. */
  certified(tls: TlsSettings, n: number): TlsSettings {
    const [row, { columns }] = [this.#rows.row(n), this.#rows]
    const passphrase = typeof this.#passphrase === 'string' ? this.#passphrase : this.#passphrase.pathIn(row, columns)
    try {
      const own = { ...tls, passphrase }
      for (const { part, pathIn } of this.#paths) own[part] = this.#contentOf(part, pathIn(row, columns))
      own.key ??= own.cert
      secureContextOf({ tls: own })
      return own
    } catch (error) {
      throw new LaneFailure('tls', msg('tls.ofUser', { problem: errorReason(error) }))
    }
  }

  #contentOf(part: CertificatePart, value: string): string {
    if (isInRow(part, value)) return value
    const file = Object.hasOwn(this.#files, value) ? this.#files[value] : undefined
    if (typeof file !== 'object') throw new LaneFailure('tls', msg('tls.notInRow', { part }))
    return readFileSync(file.path, part === 'pfx' ? 'base64' : 'latin1')
  }
}

/** For a connection that is opened before there are users. If the first row is unusable, only its user shall fail. */
export async function withFirstCertificate(request: CompiledRequest, spec: Workload): Promise<CompiledRequest> {
  if (request.tls?.isOfUser !== true) return request
  const certificates = new UserCertificates(spec, cursorsOf(await openData(spec), 0))
  try {
    return { ...request, tls: certificates.certified(request.tls, 1) }
  } catch {
    return request
  }
}
