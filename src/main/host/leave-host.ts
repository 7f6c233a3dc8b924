import { affectedLines, readContents } from './cluster-contents.ts'
import { REDIS_FILES, REDIS_FOLDER } from './redis-files.ts'
import { RedisService } from './redis-service.ts'
import { resumable, type Host } from './setup.ts'
import { HOST_FOLDER, WorkerService } from './worker-service.ts'

/** Undoes `cluster init` or `cluster join --worker`. The files that show it was done are removed last. */
export async function leaveHost({ machine, dialog }: Host): Promise<void> {
  const [redis, worker] = [new RedisService(machine), new WorkerService(machine)]
  const isFirst = redis.exists
  const services = isFirst ? [worker.service, redis.service] : [worker.service]
  const ofRedis = Object.values(REDIS_FILES).toReversed()
  const files = [...worker.ownFiles(), ...(isFirst ? ofRedis.filter((path) => machine.has(path)) : [])]
  const removed = [...services.flatMap((service) => service.traces()), ...files].toSorted()
  const effects = isFirst ? await endOfCluster(worker) : ['The worker first hands its load over to the others.']
  dialog.say(['This removes:', ...removed.map((path) => `  ${path}`), ...effects].join('\n'))
  await dialog.confirm(isFirst ? 'End the cluster?' : 'Continue?', isFirst)
  await resumable('Mend that, and run "sudo stampede cluster leave" again.', async () => {
    for (const service of services) await service.uninstall()
    for (const path of files) machine.remove(path)
    for (const folder of [REDIS_FOLDER, HOST_FOLDER]) machine.removeIfEmpty(folder)
  })
  dialog.say(isFirst ? 'The cluster has ended.' : 'This machine has left the cluster.')
}

async function endOfCluster({ code, name }: WorkerService): Promise<string[]> {
  const contents = code && (await readContents(code, name))
  const count = contents === null ? '' : ` (${contents.runs} now)`
  return [
    'This is the first host, so the whole cluster ends.',
    `Its tasks and all its stored runs${count} are deleted. Only the copies on the testers' machines stay.`,
    'To keep a run, on a tester\'s machine: "stampede history", then "stampede report RUN -o result.json".',
    ...affectedLines(contents, 'These machines lose their cluster, and should leave it too'),
  ]
}
