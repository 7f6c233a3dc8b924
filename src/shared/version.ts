import manifest from '../../package.json' with { type: 'json' }

/** The version of Stampede. It is defined only in package.json, and is also the protocol of a cluster. */
export const VERSION: string = manifest.version
