<script setup lang="ts">
import AppIcon, { type IconName } from './AppIcon.vue'

/** A full-width message, shown above the content that it refers to. */
defineProps<{
  icon: IconName
  tone: 'pending' | 'warn' | 'plain'
  lead: string
  rest?: string | undefined
  note?: string | undefined
}>()
</script>

<template>
  <section class="banner" :class="tone" role="status">
    <AppIcon :name="icon" :size="18" class="icon" />
    <p><b>{{ lead }}</b> <span>{{ rest }}</span></p>
    <slot />
    <em v-if="note">{{ note }}</em>
  </section>
</template>

<style scoped>
.banner {
  display: flex;
  align-items: center;
  gap: 12px;
  flex: none;
  min-height: 36px;
  margin-bottom: 8px;
  padding: 5px 14px;
  border: 1px solid var(--border-2);
  border-radius: var(--radius-banner);
  background: var(--raised);
  color: var(--text);
}
.icon {
  color: var(--text-2);
}
p {
  flex: 1;
  min-width: 0;
  text-wrap: pretty;
}
b {
  font-weight: 600;
}
p span,
em {
  color: var(--text-2);
}
em {
  font-style: normal;
  font-size: 12px;
  white-space: nowrap;
}
.pending {
  border-color: color-mix(in srgb, var(--accent) 34%, transparent);
  background: color-mix(in srgb, var(--accent) 9%, var(--surface));
}
.pending .icon {
  color: var(--accent);
}
.warn {
  border-color: color-mix(in srgb, var(--warn) 40%, transparent);
  background: var(--warn-bg);
}
.warn .icon {
  color: var(--warn);
}
@media (max-width: 640px) {
  .banner {
    flex-wrap: wrap;
    row-gap: 4px;
  }
  p {
    flex-basis: 80%;
  }
}
</style>
