import { expect, onTestFinished, test } from 'vitest'
import { connectToCluster } from '../../../src/main/app/cluster-client.ts'
import { specOf } from '../../contract/fixtures.ts'
import { startRedis } from '../../support/redis.ts'

test('a new namespace gets the secret of the first command that writes, not of one that reads', async () => {
  const server = await startRedis()
  onTestFinished(() => server.stop())
  const connect = (secret: string) => connectToCluster({ address: server.url, namespace: 'new', secret }, () => {})
  const reader = await connect('wrong')
  await Promise.all([reader.cluster.nodes(), reader.tasks.tasks()])
  await reader.close()
  const writer = await connect('right')
  await writer.tasks.create(specOf())
  await writer.close()
  await expect(connect('wrong')).rejects.toThrow('another secret')
})
