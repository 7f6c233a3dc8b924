/** Credentials for Redis. They override those in the address. */
export interface RedisLogin {
  username?: string
  password?: string
  /**
   * File that contains the password, used if `password` is not set. It is read for each connection, so a changed
   * password needs no restart.
   */
  passwordFile?: string
  /** Credentials for the Redis Sentinels, which have their own users. */
  sentinelUsername?: string
  sentinelPassword?: string
  sentinelPasswordFile?: string
  /**
   * Certificate (PEM) of the authority that signed the servers' certificates, if the system does not trust it already.
   */
  ca?: string
  /** The login comes from a join code. `ca` is then the certificate of the server itself, and no other is accepted. */
  fromJoinCode?: true
  /** Client certificate and key (PEM), for servers that require one. */
  cert?: string
  key?: string
}

/** The connection to a cluster: address, namespace and credentials. */
export interface RedisAccess extends RedisLogin {
  /** For example `redis://host:6379`; all forms are in `redis-address.ts`. */
  address: string
  /**
   * Up to 32 lower-case letters, digits and hyphens. Several clusters can use the same Redis with different namespaces.
   */
  namespace: string
  /** Secret of the cluster. Empty only for a Redis that no other machine can reach. */
  secret: string
  /** Client name shown in the connection list of Redis. */
  name?: string
}
