import { msg } from '../../../shared/messages/en/cluster.ts'
import { AppError, problem } from '../../../shared/errors.ts'
import { readProtoTexts } from '../../proto/read-proto.ts'
import { Schema } from '../../proto/schema.ts'

/** Compiles .proto files and lists their methods. Throws AppError `bad-input`. */
export async function readProtoFiles(
  files: readonly { name: string; text: string }[],
): Promise<{ descriptor: string; methods: string[] }> {
  const read = await readProtoTexts(files)
  if (!read.ok)
    throw new AppError('bad-input', read.problem.message, {
      problems: [read.problem],
      ...(read.problem.hint === undefined ? {} : { hint: read.problem.hint }),
    })
  const schema = new Schema(Buffer.from(read.descriptor, 'base64'))
  const methods = schema.services.flatMap((service) =>
    (schema.methodsOf(service) ?? []).map((name) => `${service}/${name}`),
  )
  if (methods.length > 0) return { descriptor: read.descriptor, methods }
  throw new AppError('bad-input', msg('proto.noMethod'), {
    hint: msg('proto.chooseService'),
    problems: [problem('request.proto', msg('proto.noMethod'), msg('proto.chooseService'))],
  })
}
