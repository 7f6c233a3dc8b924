/** The commands that make a Linux server the first host of a cluster, or a further worker. */
export const INIT_CLUSTER = 'sudo stampede cluster init'
export const JOIN_WORKER = 'sudo stampede cluster join --worker'
