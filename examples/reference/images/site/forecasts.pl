#!/usr/bin/perl
# Lists the uploaded forecasts with their ages.
use strict;
use warnings;
use File::Basename;

print "Content-Type: text/plain; charset=utf-8\n\nForecasts\n";
printf "%s: %.1f hours old\n", basename($_), 24 * -M $_ for glob '/srv/incoming/weather/*.csv';
