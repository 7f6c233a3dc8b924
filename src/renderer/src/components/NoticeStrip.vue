<script setup lang="ts">
/** A strip above a page, with a line that says what needs attention and a list that scrolls. Without a tone, it is a card. */
defineProps<{ label: string; tone?: 'bad' | 'warn' }>()
</script>

<template>
  <section :class="tone === undefined ? 'card' : `of-${tone}`" :aria-label="label">
    <p>
      <span v-if="tone" :class="tone" aria-hidden="true">{{ tone === 'bad' ? '■ ' : '▲ ' }}</span>
      <slot name="title" />
    </p>
    <div class="list" :tabindex="tone === undefined ? 0 : undefined"><slot /></div>
  </section>
</template>

<style scoped>
section {
  flex: none;
  margin-bottom: 12px;
  padding: 7px 12px;
  border-radius: var(--radius-banner);
  overflow-wrap: anywhere;
}
.of-bad {
  background: var(--bad-bg);
}
.of-warn {
  background: var(--warn-bg);
}
.list {
  max-height: 150px;
  overflow: auto;
}
:slotted(b) {
  font-weight: 600;
}
</style>
