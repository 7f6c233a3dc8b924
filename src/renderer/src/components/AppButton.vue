<script setup lang="ts">
withDefaults(defineProps<{ kind?: 'plain' | 'go' | 'stop'; keys?: string; small?: boolean; disabled?: boolean }>(), {
  kind: 'plain',
  keys: '',
})
</script>

<template>
  <button type="button" class="button" :class="[kind, { small }]" :disabled="disabled" :aria-disabled="disabled">
    <slot />
    <kbd v-if="keys !== ''" aria-hidden="true">{{ keys }}</kbd>
  </button>
</template>

<style scoped>
.button {
  display: inline-flex;
  align-items: center;
  gap: 8px;
  height: 32px;
  padding: 0 12px;
  border: 1px solid var(--border-2);
  border-radius: 7px;
  background: var(--surface);
  font-weight: 550;
  white-space: nowrap;
}
.button:hover:not(:disabled) {
  background: var(--raised);
}
.button:disabled {
  color: var(--text-3);
}
.button kbd {
  font: 500 11px/16px var(--font);
  color: var(--text-3);
}
.small {
  height: 28px;
  padding: 0 10px;
  font-size: 12px;
}
.go {
  background: var(--accent);
  border-color: var(--accent);
  color: var(--on-accent);
  font-weight: 650;
}
.go:hover:not(:disabled) {
  background: color-mix(in srgb, var(--accent) 88%, var(--text));
}
.go:disabled {
  opacity: 0.6;
  color: var(--on-accent);
}
.go kbd,
.stop kbd {
  color: inherit;
}
.go:focus-visible {
  outline-offset: 2px;
}
.stop {
  background: var(--bad-bg);
  border-color: color-mix(in srgb, var(--bad) 60%, transparent);
  color: var(--bad);
  font-weight: 600;
}
.stop:hover:not(:disabled) {
  background: color-mix(in srgb, var(--bad) 18%, var(--bad-bg));
  color: color-mix(in srgb, var(--bad) 70%, var(--text));
}
.stop:disabled {
  color: var(--text-2);
  background: var(--raised);
  border-color: var(--border-2);
}
@media (max-width: 640px) {
  kbd {
    display: none;
  }
}
</style>
