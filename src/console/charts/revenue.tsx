// The chart of revenue. It shows one currency at a time, because adding two would need an exchange rate.
import type { JSX } from 'preact';
import { decimalsOf } from '../../wire/economy/currencies.ts';
import { byCurrency, cellText, revenueBy, totalOf } from '../../wire/staff/chart-tables.ts';
import type { RevenueChart, Sales } from '../../wire/staff/charts.ts';
import { Card } from '../kit/parts.tsx';
import { capitalized } from '../kit/words.ts';
import { chartAddress, type ChartProps, Download, Figures, FiguresBehind, Totals } from './figures.tsx';
import { Plot } from './plot.tsx';

const NO_PRICE = 'No price';

export function Revenue({ chart, query }: ChartProps<RevenueChart>): JSX.Element {
  const currencies = byCurrency(chart.sales);
  const shown = currencies.find(([code]) => (code || NO_PRICE) === query['currency']) ?? currencies[0];
  if (shown === undefined) return <p class="empty">No order was paid or refunded on these days.</p>;
  const [currency, sales] = shown;
  const days = Array.from({ length: chart.toDay - chart.fromDay + 1 }, (_, later) => chart.fromDay + later);
  return (
    <>
      <div class="row" role="group" aria-label="Currency">
        {currencies.map(([code]) => (
          <button
            key={code}
            type="button"
            class="small"
            aria-pressed={code === currency}
            onClick={() => (location.hash = chartAddress('revenue', query, { currency: code || NO_PRICE }))}
          >
            {code || NO_PRICE}
          </button>
        ))}
      </div>
      <InCurrency currency={currency} sales={sales} days={days} />
    </>
  );
}

interface CurrencyProps {
  /** It's empty for the orders whose store has named no price. */
  readonly currency: string;
  readonly sales: readonly Sales[];
  readonly days: readonly number[];
}

function InCurrency({ currency, sales, days }: CurrencyProps): JSX.Element {
  const [total, decimals] = [totalOf(sales), currency === '' ? 0 : decimalsOf(currency)];
  const amounts = (['net', 'paid', 'refunded'] as const).map(
    (of) => [`${capitalized(of)}, ${currency}`, cellText(total[of], { decimals })] as const,
  );
  const byDay = Map.groupBy(sales, ({ day }) => day);
  const valuesOf = (of: keyof typeof total): number[] => days.map((day) => totalOf(byDay.get(day) ?? [])[of]);
  const [good, bad] = currency === '' ? (['orders', 'refunds'] as const) : (['paid', 'refunded'] as const);
  return (
    <>
      <Totals
        of={[
          ...(currency === '' ? [] : amounts),
          ['Orders', cellText(total.orders, { decimals: 0 })],
          ['Refunds', cellText(total.refunds, { decimals: 0 })],
        ]}
      />
      <Card title="By day" actions={<Download table={revenueBy(['day', 'store', 'product'], currency, sales)} />}>
        <p class="soft">Amounts are what players paid, before the stores' fees. A refund counts on its own day.</p>
        <Plot
          label="Payments and refunds on each day"
          days={days}
          decimals={decimals}
          series={[
            { label: 'Paid', look: 'first', values: valuesOf(good) },
            { label: 'Refunded', look: 'second', values: valuesOf(bad) },
          ]}
        />
        <FiguresBehind table={revenueBy(['day'], currency, sales)} />
      </Card>
      {(['store', 'product'] as const).map((key) => (
        <Card key={key} title={`By ${key}`} actions={<Download table={revenueBy([key], currency, sales)} />}>
          <Figures table={revenueBy([key], currency, sales)} />
        </Card>
      ))}
    </>
  );
}
