// Reads the alert rules and the Grafana dashboard that `deploy/monitoring` ships.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';

export const MONITORING: string = join(import.meta.dirname, '../../deploy/monitoring');

interface Alert {
  readonly alert: string;
  readonly expr: string;
  readonly annotations: { readonly runbook: string };
}

interface Panel {
  readonly targets?: readonly { readonly expr: string }[];
}

export const alerts: readonly Alert[] = parse(readFileSync(join(MONITORING, 'alerts.yaml'), 'utf8')).groups[0].rules;

const panels: readonly Panel[] = JSON.parse(readFileSync(join(MONITORING, 'grafana.json'), 'utf8')).panels;

/** Grafana fills in `$__rate_interval` before it asks. */
export const panelQueries: readonly string[] = panels
  .flatMap(({ targets = [] }) => targets)
  .map(({ expr }) => expr.replaceAll('$__rate_interval', '1m'));
