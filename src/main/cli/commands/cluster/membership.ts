import { accessOfJoinCode } from '../../../../shared/cluster/join-code.ts'
import { connectToCluster } from '../../../app/cluster-client.ts'
import { forgetJoinCode, storeJoinCode } from '../../../config/joined-cluster.ts'
import { EXIT } from '../../output/exit-codes.ts'
import { askJoinCode } from './ask-join-code.ts'

export interface JoinFlags {
  dataDir?: string
}

/** `stampede cluster join`: tests the code, and stores it for the commands and the app of this user. */
export async function joinCluster({ dataDir }: JoinFlags): Promise<number> {
  const code = await askJoinCode()
  const client = await connectToCluster(accessOfJoinCode(code), () => undefined)
  await client.close()
  storeJoinCode(dataDir, code)
  process.stdout.write(`Joined the cluster at ${client.address}.\n`)
  return EXIT.passed
}

/** `stampede cluster leave`: removes the stored code. It needs no connection. */
export async function leaveCluster({ dataDir }: JoinFlags): Promise<number> {
  process.stdout.write(forgetJoinCode(dataDir) ? 'Left the cluster.\n' : 'This user has joined no cluster.\n')
  return EXIT.passed
}
