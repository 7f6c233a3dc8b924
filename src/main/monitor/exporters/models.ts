import { byLabel, type Exporter } from './exporter.ts'
import { first, gauge, highest, meanMs, rate } from './formulas.ts'

/** Servers of language models. */
export const MODELS: Exporter[] = [
  {
    name: 'vLLM',
    source: 'the source of vllm-project/vllm, version unknown',
    subject: byLabel('model_name'),
    signals: {
      'model.waiting': gauge('vllm:num_requests_waiting'),
      'model.running': gauge('vllm:num_requests_running'),
      // Each engine of a server has a cache of its own. Despite its name, the value is from 0 to 1.
      'model.cache': highest('engine', first(gauge('vllm:kv_cache_usage_perc'), gauge('vllm:gpu_cache_usage_perc'))),
      'model.tokens': rate('vllm:generation_tokens_total'),
      'model.prompt_tokens': rate('vllm:prompt_tokens_total'),
      'model.preemptions': rate('vllm:num_preemptions_total'),
      'model.wait_time': meanMs('vllm:request_queue_time_seconds'),
    },
  },
  {
    name: 'llama.cpp',
    source: 'the server of llama.cpp b9222',
    signals: {
      'model.waiting': gauge('llamacpp:requests_deferred'),
      'model.running': gauge('llamacpp:requests_processing'),
      'model.tokens': rate('llamacpp:tokens_predicted_total'),
      'model.prompt_tokens': rate('llamacpp:prompt_tokens_total'),
    },
  },
]
