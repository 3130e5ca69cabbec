// A JSON value: what calls take and return before generated code gives them a type.
//
// Reading never throws: a missing field or a value of another kind gives null, 0, false or an empty list. So a game
// keeps running against a newer or older world. Nothing here uses reflection, so code stripping removes nothing needed.
using System;
using System.Collections.Generic;
using System.Linq;

namespace BlueMarble
{
    /// <summary>The six kinds of JSON values.</summary>
    public enum JsonKind { Null, Bool, Number, String, List, Object }

    /// <summary>Any JSON value. Whole numbers are exact up to 2^53, as everywhere in the protocol.</summary>
    public sealed class JsonValue
    {
        private const double WholeMax = 9007199254740991;
        private static readonly JsonValue[] NoItems = new JsonValue[0];
        private static readonly Dictionary<string, JsonValue> NoFields = new Dictionary<string, JsonValue>();

        /// <summary>JSON's <c>null</c>, which also stands for a missing field.</summary>
        public static readonly JsonValue Null = new JsonValue(JsonKind.Null, 0, null);

        // It reads as null, but a call refuses it: an optional argument would silently be absent.
        private static readonly JsonValue NotFinite = new JsonValue(JsonKind.Null, 0, null);

        private readonly double _number;
        private readonly object _content;

        private JsonValue(JsonKind kind, double number, object content)
        {
            Kind = kind;
            _number = number;
            _content = content;
        }

        /// <summary>Which kind of value this is.</summary>
        public JsonKind Kind { get; }

        /// <summary>Whether this is <c>null</c> or a missing field.</summary>
        public bool IsNull => Kind == JsonKind.Null;

        /// <summary>True only for JSON's <c>true</c>.</summary>
        public bool AsBool => Kind == JsonKind.Bool && _number != 0;

        /// <summary>The number, or 0.</summary>
        public double AsDouble => Kind == JsonKind.Number ? _number : 0;

        /// <summary>The whole number, or 0.</summary>
        public long AsLong => IsWhole ? (long)_number : 0;

        /// <summary>The text, or null.</summary>
        public string AsString => _content as string;

        /// <summary>The items of a list. Empty for other kinds.</summary>
        public IReadOnlyList<JsonValue> Items => _content as IReadOnlyList<JsonValue> ?? NoItems;

        /// <summary>The fields of an object. Empty for other kinds.</summary>
        public IReadOnlyDictionary<string, JsonValue> Fields => _content as Dictionary<string, JsonValue> ?? NoFields;

        /// <summary>A field of an object, or <see cref="Null"/>.</summary>
        public JsonValue this[string name] => Fields.TryGetValue(name, out JsonValue field) ? field : Null;

        /// <summary>An item of a list, or <see cref="Null"/>.</summary>
        public JsonValue this[int index] => index >= 0 && index < Items.Count ? Items[index] : Null;

        internal bool IsWhole => Kind == JsonKind.Number && Math.Abs(_number) <= WholeMax && Math.Floor(_number) == _number;

        internal bool HasNotFinite =>
            ReferenceEquals(this, NotFinite) || Items.Any(item => item.HasNotFinite) || Fields.Values.Any(member => member.HasNotFinite);

        internal bool IsCount => IsWhole && _number >= 0;

        /// <summary>Reads JSON text. Throws a <see cref="FormatException"/> if it is none.</summary>
        public static JsonValue Parse(string text) => JsonText.Parse(text);

        /// <summary>An empty object. Add fields with <see cref="With"/>.</summary>
        public static JsonValue Object() => new JsonValue(JsonKind.Object, 0, new Dictionary<string, JsonValue>());

        /// <summary>A list of these items.</summary>
        public static JsonValue List(params JsonValue[] items) => List(items, item => item);

        /// <summary>A list with the JSON of each item. No items at all give an empty list.</summary>
        public static JsonValue List<T>(IEnumerable<T> items, Func<T, JsonValue> write)
        {
            var written = new List<JsonValue>();
            if (items != null)
            {
                foreach (T item in items) written.Add(write(item) ?? Null);
            }
            return Holding(written);
        }

        /// <summary>An object with the JSON of each value. No fields at all give an empty object.</summary>
        public static JsonValue Record<T>(IEnumerable<KeyValuePair<string, T>> fields, Func<T, JsonValue> write)
        {
            JsonValue written = Object();
            if (fields != null)
            {
                foreach (KeyValuePair<string, T> field in fields) written.With(field.Key, write(field.Value));
            }
            return written;
        }

        /// <summary>Sets a field of this object, and returns the object.</summary>
        public JsonValue With(string name, JsonValue value)
        {
            if (Kind != JsonKind.Object) throw new InvalidOperationException("Only a JSON object has fields. Begin with JsonValue.Object().");
            ((Dictionary<string, JsonValue>)_content)[name] = value ?? Null;
            return this;
        }

        /// <summary>Sets a field of this object unless the value is null, and returns the object.</summary>
        public JsonValue WithOptional(string name, JsonValue value) => value == null || (value.IsNull && !value.HasNotFinite) ? this : With(name, value);

        /// <summary>Reads each item of a list.</summary>
        public List<T> ToList<T>(Func<JsonValue, T> read)
        {
            var list = new List<T>(Items.Count);
            foreach (JsonValue item in Items) list.Add(read(item));
            return list;
        }

        /// <summary>Reads each field of an object.</summary>
        public Dictionary<string, T> ToDictionary<T>(Func<JsonValue, T> read)
        {
            var fields = new Dictionary<string, T>();
            foreach (KeyValuePair<string, JsonValue> field in Fields) fields[field.Key] = read(field.Value);
            return fields;
        }

        /// <summary>The value as JSON text, without spaces.</summary>
        public override string ToString() => JsonText.Write(this);

        /// <summary>A JSON number.</summary>
        public static implicit operator JsonValue(long number) => new JsonValue(JsonKind.Number, number, null);

        /// <summary>A JSON number. As in JavaScript, NaN and infinity become <c>null</c>. A call refuses them as <c>bad-arguments</c>.</summary>
        public static implicit operator JsonValue(double number) =>
            double.IsNaN(number) || double.IsInfinity(number) ? NotFinite : new JsonValue(JsonKind.Number, number, null);

        /// <summary>JSON's <c>true</c> or <c>false</c>.</summary>
        public static implicit operator JsonValue(bool flag) => new JsonValue(JsonKind.Bool, flag ? 1 : 0, null);

        /// <summary>A JSON string, or <c>null</c>.</summary>
        public static implicit operator JsonValue(string text) => text == null ? Null : new JsonValue(JsonKind.String, 0, text);

        internal static JsonValue Holding(List<JsonValue> items) => new JsonValue(JsonKind.List, 0, items);
    }
}
