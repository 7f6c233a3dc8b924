/** The commands that make a Linux server the first host of a cluster, or a further worker. */
export const INIT_CLUSTER = 'sudo stampede cluster init'
export const JOIN_WORKER = 'sudo stampede cluster join --worker'

/** The command that starts a worker, with the permission to execute the scripts and code of other machines if wanted. */
export function workerCommand(command: string, mayRunCode: boolean): string {
  return mayRunCode ? `${command} --allow-scripts` : command
}
