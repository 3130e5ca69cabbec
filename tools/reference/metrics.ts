// The metrics of a node as a table, from the descriptions that Prometheus gets, too.
import { METRICS } from '../../src/services/monitoring/metrics.ts';

const PREFIX = 'bluemarble_';

export function metricsTable(): string {
  const rows = METRICS.flatMap(({ reportedBy, labels, metrics }) =>
    metrics.map(
      ([name, help]) =>
        `| \`${name.replace(PREFIX, '')}\` | ${help.replace(/\.$/, '')} | ${labels.map((label) => `\`${label}\``).join(', ')} | ${reportedBy} |`,
    ),
  );
  return ['| Name | Meaning | Labels | Reported by |', '|---|---|---|---|', ...rows, ''].join('\n');
}
