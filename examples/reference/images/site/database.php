<?php
return new mysqli(getenv('DB_HOST'), 'site', getenv('DB_PASSWORD'), 'site');
