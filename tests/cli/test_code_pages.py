# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An order list is read as it was written, in any code page of Excel, or it is refused."""

import warnings

import pytest
from click.testing import CliRunner

from muster.cli.commands.submit_all import submit_all
from muster.client.orders.reading import read_orders
from muster.core.types import ConfigurationError
from muster.runtime.files.text_file import InputWarning, decode


def write(folder, names, encoding):
    rows = (f'go_to,a,{name}\r\n'.encode(encoding) for name in names)
    (path := folder / 'orders.csv').write_bytes(b''.join((b'kind,to,label.for\r\n', *rows)))
    return path


def names_in(path, **options):
    with warnings.catch_warnings():
        warnings.simplefilter('ignore')
        return [one.spec(0.0).labels['for'] for one in read_orders(path, **options)]


@pytest.mark.parametrize(
    ('encoding', 'names'),
    [
        ('cp1252', ['Schäfer & Söhne', 'Köln']),
        ('cp1252', ['Logística', 'Muñoz']),
        ('cp1252', ['20 °C']),
        ('cp1252', ['Bodø', 'Tromsø']),
        ('cp1252', ['Gonçalves']),
        ('cp1252', ['Kühlhaus -18 °C']),
        ('cp1252', ['Niggli-Segrè SPA']),
        ('cp1252', ['Ø 12 mm', 'Maß 3×4']),
        ('cp1250', ['Częstochowa', 'Białystok']),
        ('cp1251', ['Москва', 'Приёмка']),
        ('cp1253', ['Πειραιάς', 'Παραλαβή']),
        ('gbk', ['北京', '上海']),
        ('cp932', ['大阪', '検品']),
        ('cp949', ['부산', '출고']),
        ('cp950', ['台北', '高雄']),
        ('utf-8', ['Köln', '北京']),
    ],
)
def test_a_short_list_needs_no_option(tmp_path, encoding, names):
    assert names_in(write(tmp_path, names, encoding)) == names


@pytest.mark.parametrize(
    ('encoding', 'name'), [('cp1250', 'Gdańsk'), ('cp1251', 'Київ'), ('cp1254', 'Eskişehir')]
)
def test_a_list_with_several_readings_is_read_only_with_its_encoding(tmp_path, encoding, name):
    path = write(tmp_path, [name], encoding)
    with pytest.raises(ConfigurationError, match='--encoding'):
        names_in(path)
    assert names_in(path, encoding=encoding) == [name]


def test_a_list_that_is_partly_utf_8_is_refused(tmp_path):
    path = write(tmp_path, ['Köln'], 'cp1252')
    path.write_bytes(path.read_bytes() + 'go_to,a,Zürich\r\n'.encode())
    with pytest.raises(ConfigurationError, match='UTF-8'):
        names_in(path)


@pytest.mark.parametrize(('encoding', 'named'), [('klingon', 'cp1250'), ('ascii', 'line 2')])
def test_the_command_uses_the_stated_encoding(tmp_path, encoding, named):
    path = write(tmp_path, ['Köln'], 'cp1252')
    result = CliRunner().invoke(submit_all, [str(path), '--encoding', encoding])
    assert result.exit_code and named in f'{result.output} {result.exception}'


def test_any_file_may_have_another_code_page():
    text = 'places:\n  склад: {x: 1, y: 2}\n  приёмка: {x: 3, y: 2}\n'
    with pytest.warns(InputWarning, match='cp1251'):
        assert decode(text.encode('cp1251'), 'site.yaml') == text


def test_a_first_line_states_the_code_page_until_the_file_is_saved_as_utf_8():
    with pytest.raises(ConfigurationError, match='# encoding: '):
        decode('name: Київ\n'.encode('cp1251'), 'site.yaml')
    text = '# encoding: cp1251\nname: Київ\n'
    assert decode(text.encode('cp1251'), 'site.yaml') == decode(text.encode(), 'site.yaml') == text


@pytest.mark.parametrize('name', ['klingon', 'hex', 'ascii'])
def test_a_wrong_first_line_is_refused(name):
    with pytest.raises(ConfigurationError, match=name):
        decode(f'# encoding: {name}\nname: Köln\n'.encode('cp1252'), 'site.yaml')
