import type { JoinCode } from '../../src/shared/cluster/join-code.ts'

/** The code of a cluster that does not exist. */
export const SAMPLE_CODE: JoinCode = {
  address: 'rediss://127.0.0.1:1',
  namespace: 'team',
  username: 'stampede',
  password: 'password-of-the-code',
  secret: 'secret-of-the-code',
  certificate: `-----BEGIN CERTIFICATE-----
MIIBfDCCASGgAwIBAgIUWNlPcVOKuZfPBXBfjrHOxj5/lFgwCgYIKoZIzj0EAwIw
EzERMA8GA1UEAwwIc3RhbXBlZGUwHhcNMjcwMTAyMTY0MDMzWhcNMzYxMjMwMTY0
MDM0WjATMREwDwYDVQQDDAhzdGFtcGVkZTBZMBMGByqGSM49AgEGCCqGSM49AwEH
A0IABDLAG4Y/YuK2tgG+t+2/hPRUwQQih79TmjpUsh4r2TYX8ZNxMs0H/EqGsv5Z
7hP+r3ma9vARHDgyUV/9mgUqNCijUzBRMB0GA1UdDgQWBBT8QZz+Vy9xz9slYXzA
imnznfv82DAfBgNVHSMEGDAWgBT8QZz+Vy9xz9slYXzAimnznfv82DAPBgNVHRMB
Af8EBTADAQH/MAoGCCqGSM49BAMCA0kAMEYCIQDKcb8staZ2axay6pO36acd3JRW
6BJKkmawD8xD+/eARQIhANyh2O93R1nuVJsiTIVkRGVEAeKIM/EJBjXIw+mydn/h
-----END CERTIFICATE-----
`,
}
