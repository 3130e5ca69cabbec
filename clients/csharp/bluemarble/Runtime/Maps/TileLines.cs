// Lays a grid of tiles on its plot of the Earth, and says which straight lines are free.
//
// It ports `src/base/tile-map.ts`, by which the server checks steps. Both compute in whole units, so they always agree.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    internal sealed class TileLines
    {
        public readonly FetchedGrid Grid;
        public readonly Place Origin;
        public readonly long UnitsPerTile;
        /// <summary>Returns what the layers stop on a tile. It's null for a map without layers.</summary>
        public Func<int, int, uint> StopsAt;

        public TileLines(FetchedGrid grid, Place origin, long unitsPerTile)
        {
            Grid = grid;
            Origin = origin;
            UnitsPerTile = unitsPerTile;
        }

        public TilePoint PointOf(Place place) =>
            new TilePoint((double)((long)place.Lon - Origin.Lon) / UnitsPerTile, (double)((long)Origin.Lat - place.Lat) / UnitsPerTile);

        public Place PlaceOf(TilePoint point) =>
            Place.Wrapped(Origin.Lat - Place.Round(point.Y * UnitsPerTile), Origin.Lon + Place.Round(point.X * UnitsPerTile));

        /// <summary>Returns the number of the tile under a place, or -1 outside the map.</summary>
        public int TileAt(Place place) => Tile(TilesIn((long)place.Lon - Origin.Lon), TilesIn((long)Origin.Lat - place.Lat));

        public TileKind KindOf(int tile) =>
            tile < 0 ? TileKind.Wall : Grid.Tiles.Length == 0 ? TileKind.Ground : (TileKind)Math.Min(Grid.Tiles[tile], (byte)TileKind.Wall);

        public bool IsFree(int tile, HashSet<int> closed) => tile >= 0 && !Stops(tile % Grid.Width, tile / Grid.Width, TileKind.Ground, closed);

        /// <summary>The first tile doesn't count, so a player can leave a closing door.</summary>
        public bool CanStep(Place from, Place to, HashSet<int> closed) => IsClear(from, to, TileKind.Ground, closed);

        public bool CanSee(Place from, Place to, HashSet<int> closed) => IsClear(from, to, TileKind.Water, closed);

        /// <summary>Returns `wanted` if the step is free. Otherwise the step goes along the wall, or ends in front of it.</summary>
        public Place Slide(Place from, Place wanted, HashSet<int> closed)
        {
            if (CanStep(from, wanted, closed)) return wanted;
            var across = new Place(from.Lat, wanted.Lon);
            if (across != from && CanStep(from, across, closed)) return across;
            var down = new Place(wanted.Lat, from.Lon);
            if (down != from && CanStep(from, down, closed)) return down;
            return Reach(from, wanted, closed);
        }

        /// <summary>Returns `to` if the step is free. Otherwise returns a place on the line just before the first obstacle.</summary>
        public Place Reach(Place from, Place to, HashSet<int> closed)
        {
            if (CanStep(from, to, closed)) return to;
            long north = (long)to.Lat - from.Lat;
            long east = (long)to.Lon - from.Lon;
            long units = Math.Max(Math.Abs(north), Math.Abs(east));
            Place reached = from;
            // A binary search over the units of the line's longer side.
            for (long free = 0, blocked = units; blocked - free > 1;)
            {
                long middle = (free + blocked) / 2;
                var place = new Place(from.Lat + north * middle / units, from.Lon + east * middle / units);
                if (CanStep(from, place, closed))
                {
                    free = middle;
                    reached = place;
                }
                else
                {
                    blocked = middle;
                }
            }
            return reached;
        }

        // Visits the tiles of a line in order. Through an exact corner, both tiles beside it must be clear too.
        private bool IsClear(Place from, Place to, TileKind highest, HashSet<int> closed)
        {
            long side = UnitsPerTile;
            long u = (long)from.Lon - Origin.Lon;
            long v = (long)Origin.Lat - from.Lat;
            long du = (long)to.Lon - from.Lon;
            long dv = (long)from.Lat - to.Lat;
            long endX = TilesIn(u + du);
            long endY = TilesIn(v + dv);
            int stepX = Math.Sign(du);
            int stepY = Math.Sign(dv);
            long x = TilesIn(u);
            long y = TilesIn(v);
            // These count half units from the middle of the first unit to the next edge. So a line and its reverse agree.
            long toEdgeX = du > 0 ? 2 * ((x + 1) * side - u) - 1 : 2 * (u - x * side) + 1;
            long toEdgeY = dv > 0 ? 2 * ((y + 1) * side - v) - 1 : 2 * (v - y * side) + 1;
            while (x != endX || y != endY)
            {
                long order = x == endX ? 1 : y == endY ? -1 : toEdgeX * Math.Abs(dv) - toEdgeY * Math.Abs(du);
                if (order == 0 && (Stops(x + stepX, y, highest, closed) || Stops(x, y + stepY, highest, closed))) return false;
                if (Grid.Edges != null && EdgeStops(Tile(x, y), order <= 0 ? stepX : 0, order >= 0 ? stepY : 0) > (int)highest) return false;
                if (order <= 0)
                {
                    x += stepX;
                    toEdgeX += 2 * side;
                }
                if (order >= 0)
                {
                    y += stepY;
                    toEdgeY += 2 * side;
                }
                if (Stops(x, y, highest, closed, x == endX && y == endY)) return false;
            }
            return true;
        }

        private bool Stops(long x, long y, TileKind highest, HashSet<int> closed, bool isLast = false)
        {
            int tile = Tile(x, y);
            if (KindOf(tile) > highest || closed.Contains(tile)) return true;
            // A layer never hides the last tile of a line.
            if (StopsAt == null || (isLast && highest != TileKind.Ground)) return false;
            return (StopsAt((int)x, (int)y) & (highest == TileKind.Ground ? KnownChunks.StopsSteps : KnownChunks.StopsSight)) != 0;
        }

        // Returns what the edges stop on the way to a neighbour, as a `TileKind`. A diagonal needs both ways around the corner.
        private int EdgeStops(int tile, int across, int down)
        {
            if (tile < 0) return 0;
            int sideways = across > 0 ? 2 : 6;
            int upright = down > 0 ? 4 : 0;
            if (across == 0 || down == 0) return SideAt(tile, down == 0 ? sideways : upright);
            int acrossFirst = Math.Max(SideAt(tile, sideways), SideAt(tile + across, upright));
            return Math.Max(acrossFirst, Math.Max(SideAt(tile, upright), SideAt(tile + down * Grid.Width, sideways)));
        }

        private int SideAt(int tile, int shift) => Grid.Edges[tile] >> shift & 3;

        // Rounds down, also below zero.
        private long TilesIn(long units) => (units >= 0 ? units : units - UnitsPerTile + 1) / UnitsPerTile;

        private int Tile(long x, long y) => x < 0 || y < 0 || x >= Grid.Width || y >= Grid.Height ? -1 : (int)(y * Grid.Width + x);
    }
}
