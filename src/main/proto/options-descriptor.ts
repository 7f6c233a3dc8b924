// A module of its own, so that the bundler includes the JSON and it is loaded only for .proto files.
export { default } from 'protobufjs/google/protobuf/descriptor.json' with { type: 'json' }
