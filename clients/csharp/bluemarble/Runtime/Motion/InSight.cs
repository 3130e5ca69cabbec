// A list of what the player sees, which a game can walk in every frame without garbage.
//
// It changes only inside `Client.Pump`.
using System.Collections;
using System.Collections.Generic;

namespace BlueMarble
{
    /// <summary>The players or things in sight, in no particular order. <c>foreach</c> allocates nothing.</summary>
    public sealed class InSight<T> : IReadOnlyList<T> where T : class
    {
        private readonly List<T> _items = new List<T>();
        private readonly List<long> _numbers = new List<long>();
        private readonly Dictionary<long, int> _indexes = new Dictionary<long, int>();

        internal InSight()
        {
        }

        /// <summary>How many are in sight.</summary>
        public int Count => _items.Count;

        /// <summary>The time of the last pump: all places of one frame are as of then.</summary>
        internal double NowMs { get; set; }

        /// <summary>The player's map as of the last pump, or null.</summary>
        internal PlayerMap Map { get; set; }

        /// <summary>From 0 to <see cref="Count"/>. An index changes when others go.</summary>
        public T this[int index] => _items[index];

        /// <summary>The player or thing with this number, or null.</summary>
        public T Find(long number) => _indexes.TryGetValue(number, out int index) ? _items[index] : null;

        /// <summary>Walks the list.</summary>
        public List<T>.Enumerator GetEnumerator() => _items.GetEnumerator();

        IEnumerator<T> IEnumerable<T>.GetEnumerator() => GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        internal void Add(long number, T item)
        {
            _indexes[number] = _items.Count;
            _numbers.Add(number);
            _items.Add(item);
        }

        /// <summary>The last one takes its index.</summary>
        internal void Remove(long number)
        {
            int index = _indexes[number];
            int last = _items.Count - 1;
            _items[index] = _items[last];
            _numbers[index] = _numbers[last];
            _indexes[_numbers[index]] = index;
            _indexes.Remove(number);
            _items.RemoveAt(last);
            _numbers.RemoveAt(last);
        }
    }
}
