import { AppError } from '../../../../shared/errors.ts'
import { changeClusterSecret } from '../../../app/cluster/cluster-client.ts'
import { clusterRequired } from '../../../app/cluster/cluster-config.ts'
import type { ClusterFlags } from '../../../config/node-flags.ts'
import { secretIn } from '../../../config/secret.ts'

export interface SecretFlags extends ClusterFlags {
  formerSecretFile?: string
}

/** `stampede cluster secret`: gives a cluster with a Redis of the user's own its first secret, or another one. */
export async function changeSecretCommand({ formerSecretFile, ...flags }: SecretFlags): Promise<number> {
  const { redis } = await clusterRequired(flags, 'This command')
  if (redis.fromJoinCode === true)
    throw new AppError('bad-input', 'The secret of this cluster is part of its join code.', {
      hint: 'Replace that on the first host: sudo stampede cluster code --replace',
    })
  if (redis.secret === '')
    throw new AppError('bad-input', 'The new secret is missing.', {
      hint: 'Give it with --secret-file FILE or STAMPEDE_SECRET. To create one: openssl rand -hex 32',
    })
  const name = '--former-secret-file'
  const former = formerSecretFile === undefined ? '' : secretIn({ name, value: formerSecretFile, source: 'flag' }, [])
  await changeClusterSecret(redis, former)
  process.stdout.write('The cluster has the new secret, and has kept its tasks and runs. Start all nodes with it.\n')
  return 0
}
